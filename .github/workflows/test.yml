name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  quick:
    runs-on: ubuntu-24.04
    # Longer than the 25 minutes after which the suite names a test that hangs.
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - run: ./test quick

  suite:
    strategy:
      fail-fast: false
      matrix:
        # 'release' runs the end-to-end tests. Only 'all', which pull requests skip, gives the release's programs to every suite.
        suite: [unit, integration, release, cluster, kernel, machines, all]
        exclude:
          - suite: ${{ github.event_name == 'pull_request' && 'all' || 'none' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The release is built on Debian 12. The tests load the filter into the kernel, and start containers and virtual machines.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git libicu72
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          # This job builds and tests the release with exactly this SDK. The job above takes the newest that global.json allows.
          dotnet-version: 11.0.101
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # In a container the checkout belongs to another user.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.suite != 'all' && matrix.suite || '' }}
        env:
          # Files that other projects published are no part of the repository.
          SLIPWAY_MAY_LACK: vectors
          SLIPWAY_SWEEP_THIRD: all
