# The quick tier answers first and runs on ARM too; the last tier runs at night or on command.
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
  test:
    name: ${{ matrix.tier }} on ${{ matrix.runner }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        include:
          - {tier: quick, runner: ubuntu-24.04}
          - {tier: quick, runner: ubuntu-24.04-arm}
          - tier: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'all' || 'default' }}
            runner: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: "25", cache: maven}
      - name: Install etcd and the tools of the fault tests
        run: sudo apt-get update && sudo apt-get install -y python3-venv etcd-server debootstrap
      - if: matrix.tier == 'quick'
        run: ./vecraft test --quick
      # Root cuts networks, fills disks and makes a Debian without Java.
      - if: matrix.tier == 'default'
        run: sudo --preserve-env env "PATH=$PATH" .ci/run
      - if: matrix.tier == 'all'
        run: sudo --preserve-env env "PATH=$PATH:$CONDA/condabin" .ci/run --all
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: suites-${{ matrix.tier }}-${{ matrix.runner }}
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
