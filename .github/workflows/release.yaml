# Tests a tag such as v1.2.3, then publishes the image, the Helm chart and the distribution. See .ci/release.
# Before the first release, set these in the GitHub repository: the variables IMAGE_REPOSITORY, which must be an image
# name that you own, and REGISTRY_USERNAME, and the secret REGISTRY_TOKEN. If the name starts with a registry host, also
# set the variable REGISTRY to that host.
name: Release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions:
  contents: write
jobs:
  verify:
    uses: ./.github/workflows/ci.yaml
  release:
    needs: verify
    runs-on: ubuntu-latest
    timeout-minutes: 60
    env:
      IMAGE_REPOSITORY: ${{ vars.IMAGE_REPOSITORY }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      # Also builds the image from source, as the README does.
      - run: docker/check
      - run: .ci/release "${GITHUB_REF_NAME#v}"
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
        id: buildx
      - uses: docker/login-action@v3
        with:
          registry: ${{ vars.REGISTRY }}
          username: ${{ vars.REGISTRY_USERNAME }}
          password: ${{ secrets.REGISTRY_TOKEN }}
      - run: .ci/publish-image --platform linux/amd64,linux/arm64
        env:
          BUILDX_BUILDER: ${{ steps.buildx.outputs.name }}
      # This step is last, so that a published chart never refers to a missing image.
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --title "$GITHUB_REF_NAME" --notes-file target/release/NOTES.md target/release/*
        env:
          GH_TOKEN: ${{ github.token }}
