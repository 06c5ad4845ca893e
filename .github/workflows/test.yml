# The first tier also runs on ARM. The shards of --all and a soak run at night or on command.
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
      - uses: actions/setup-python@v5
        with: {python-version-file: .python-version}
      - uses: actions/setup-node@v4
        with: {node-version: "26"}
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
          && '["--all --shard 1/8", "--all --shard 2/8", "--all --shard 3/8", "--all --shard 4/8",
          "--all --shard 5/8", "--all --shard 6/8", "--all --shard 7/8", "--all --shard 8/8", "--soak 120"]'
          || '["--shard 1/3", "--shard 2/3", "--shard 3/3"]') }}
    steps:
      # The tests of upgrades build earlier releases from the history.
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "25", cache: maven}
      - uses: actions/setup-python@v5
        with: {python-version-file: .python-version}
      - uses: actions/setup-node@v4
        with: {node-version: "26"}
      # The newest PostgreSQL comes from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      # Root cuts networks, fills disks and makes a Debian without Java.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run ${{ matrix.tier }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: suites of job ${{ strategy.job-index }}
          path: target/suites

  macos:
    name: the index and a server on macOS
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "25", cache: maven}
      - uses: actions/setup-python@v5
        with: {python-version-file: .python-version}
      - uses: actions/setup-node@v4
        with: {node-version: "26"}
      - run: ./vecraft test --only dataplane/index python
