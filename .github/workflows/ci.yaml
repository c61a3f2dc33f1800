# This file has no schedule: after 60 days without activity, GitHub would disable it with all its triggers. nightly.yaml
# calls it instead.
name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  parts:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: |
          source .ci/suites
          echo "names=$(all_suites | jq -Rnc '["--checks", inputs]')" >> "$GITHUB_OUTPUT"
  verify:
    name: ${{ matrix.part }}
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # .ci/run installs Debian's packages. Its tests create network namespaces, mount file systems and build the image.
    container:
      image: node:22-bookworm
      options: --init --privileged
    env:
      LANG: C.UTF-8
      # The tests with real pods need cgroup v1, which GitHub's runners lack. The run shows a warning instead.
      MAY_SKIP: KubernetesIT$Pods
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # .ci/build-last-release needs the history.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$PWD"
      - run: apt-get update && apt-get install -y --no-install-recommends maven openjdk-17-jdk-headless
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: |
            /root/.m2/repository
            ~/.m2/topoxy-lint
          key: maven-${{ matrix.part }}-${{ hashFiles('**/pom.xml') }}
      - run: JAVA_25_HOME="$JAVA_HOME" .ci/run ${{ matrix.part }}
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: reports-${{ matrix.part }}
          retention-days: 14
          path: |
            */target/*-reports
            proxy-*/target/*/*.log
            target/*.log
  # The two commands of the README, with nothing but a JDK and Maven.
  macos:
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: ./demo --exit
      - run: mvn -B -ntp verify
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: reports-macos
          retention-days: 14
          path: |
            */target/*-reports
            proxy-*/target/*/*.log
