#!/usr/bin/env bash
# Runs the built Slipway.Cluster.Tests, with the given arguments, in namespaces of their own: no route leads out of them, and every
# process, mount and link of the cluster ends with them.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../.ci/prepare.sh"
. "$SLIPWAY_ROOT/.ci/cluster.sh"
. "$SLIPWAY_ROOT/.ci/release.sh"
prepare_dotnet
require cluster
# Slipway.Kernel.Tests builds it.
export SLIPWAY_PROBE="$SLIPWAY_ROOT/artifacts/probe/slipway-probe"
# The first process there is a shell: it reaps orphans, and everything ends when it does.
# shellcheck disable=SC2016  # the inner shell's variables
TMPDIR=/dev/shm exec unshare --net --pid --fork --kill-child --mount-proc bash -ec '
  ip link set lo up
  mount -t tmpfs tmpfs "$TMPDIR"
  trap "exit 130" INT TERM HUP
  "$@" &
  wait $!' bash "$SLIPWAY_ROOT/tests/Slipway.Cluster.Tests/bin/Release/Slipway.Cluster.Tests" "$@"
