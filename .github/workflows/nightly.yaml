# Looks for what can break without a commit: new advisories, new versions of the tests' tools, and a new release of Kafka.
name: Nightly
on:
  schedule:
    - cron: "43 3 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  tests:
    uses: ./.github/workflows/ci.yaml
  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - name: Build the archive and the image
        id: build
        run: |
          mvn -B -q -ntp -DskipTests package
          docker/build localhost/topoxy:scan
          echo "oauth2-proxy=$(yq .oauth2Proxy.image helm/topoxy/values.yaml)" >> "$GITHUB_OUTPUT"
      - name: Scan the libraries
        uses: anchore/scan-action@v7.4.2
        with:
          sbom: proxy-app/target/shipped/sbom.cdx.json
          severity-cutoff: negligible
          output-format: table
      # Images also contain system packages, for whose advisories there is often no update.
      - name: Scan the image
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        uses: anchore/scan-action@v7.4.2
        with:
          image: localhost/topoxy:scan
          severity-cutoff: medium
          only-fixed: true
          output-format: table
      - name: Scan the chart's oauth2-proxy
        if: ${{ !cancelled() && steps.build.outcome == 'success' }}
        uses: anchore/scan-action@v7.4.2
        with:
          image: ${{ steps.build.outputs.oauth2-proxy }}
          severity-cutoff: high
          only-fixed: true
          output-format: table
  newest-broker:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: scripts/check-broker newest
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: reports-newest-broker
          retention-days: 14
          path: |
            */target/*-reports
            proxy-*/target/*/*.log
