# The first tier also runs on ARM. Both halves of --all and a soak run at night or on command.
name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  first:
    name: the first tier on ${{ matrix.runner }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: ./vecraft test
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: suites on ${{ matrix.runner }}
          path: target/suites

  complete:
    name: .ci/run ${{ matrix.tier }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        tier: >-
          ${{ fromJSON((github.event_name == 'schedule' || github.event_name == 'workflow_dispatch')
          && '["--all local", "--all kubernetes", "--soak 120"]' || '["--ci"]') }}
    steps:
      # The tests of upgrades build earlier releases from the history.
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "25", cache: maven}
      # The newest PostgreSQL and MinIO come from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      # Root cuts networks, fills disks and makes a Debian without Java.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run ${{ matrix.tier }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: suites of ${{ matrix.tier }}
          path: target/suites

  macos:
    name: the index and a server on macOS
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "25", cache: maven}
      - run: ./vecraft test --only dataplane/index python
