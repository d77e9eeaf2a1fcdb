name: real

on:
  workflow_dispatch:
  schedule:
    - cron: "17 3 * * 1"

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    # The release is built on Debian 12, but KVM and docker are outside the container.
    container: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.101
      # In a container the checkout belongs to another user.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: src/release/build.sh
      - uses: actions/upload-artifact@v7
        with:
          name: deb
          path: artifacts/release/*.deb
          retention-days: 1

  acceptance:
    needs: build
    # Only the runners of public repositories have enough memory by default.
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        cilium: ["1.16", newest]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: deb
      - run: sudo apt-get update && sudo apt-get install -y qemu-system-x86 ovmf ./slipway_*.deb
      - run: sudo SLIPWAY=slipway timeout 80m ./run real --cilium ${{ matrix.cilium }}
      - if: always()
        run: sudo chown -R "$USER" .
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: cilium-${{ matrix.cilium }}
          # Not the whole folder, which has the cluster's keys.
          path: |
            artifacts/real/*/*.log
            artifacts/real/*/machines/*.log
            artifacts/real/*/verify.html
            artifacts/real/*/support.tar.gz
