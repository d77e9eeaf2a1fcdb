#!/usr/bin/env bash
# Tests Slipway on blank Talos machines, and overwrites their disks. It needs no other file of the repository.
# See "The acceptance run" in docs/reference/compatibility.md.
set -euo pipefail

usage() {
  echo "usage: $0 [--yes] [--dir NEW-FOLDER] [--cilium VERSION] CONTROL-PLANE WORKER... [-- FLAGS OF 'slipway init']" >&2
  exit "$1"
}

fail() {
  echo "error: $1" >&2
  exit 1
}

answer='' folder="acceptance-$(date +%Y%m%d-%H%M%S)" cilium='' nodes=''
while (($#)); do
  case "$1" in
    --yes) answer=yes ;;
    --dir) folder="${2:-}" && shift ;;
    --cilium) cilium="${2:-}" && shift ;;
    --) shift && break ;;
    -h | --help) usage 0 ;;
    -*) usage 2 ;;
    *) nodes+="${nodes:+,}$1" ;;
  esac
  shift || usage 2
done
[[ -n $nodes ]] || usage 2
slipway="$(command -v "${SLIPWAY:-slipway}")" || fail "${SLIPWAY:-slipway} is missing; install the release, or name the program in SLIPWAY"
slipway="$(realpath -s "$slipway")"
for file in cluster.yaml secrets.yaml; do
  [[ ! -s $folder/$file ]] || fail "$folder has a $file already; name a new folder with --dir"
done
mkdir -p "$folder"
cd "$folder"
# These may belong to a cluster that matters.
unset SLIPWAY_STATE_DIR SLIPWAY_WEBHOOK_URL

edit() { sed -i -E "$@" cluster.yaml; }
is_converged() { "$slipway" plan --detailed-exitcode; }

expect_difference() {
  local code=0
  is_converged || code=$?
  ((code == 2)) || fail "the plan ended with $code; expected 2, for a difference"
}

# await_daemon PATTERN: waits for a line of its log.
await_daemon() {
  local deadline=$((SECONDS + 300))
  until grep -qi "$1" daemon.log; do
    kill -0 "$daemon" || fail "the daemon has ended; read daemon.log"
    ((SECONDS < deadline)) || fail "timed out after 5 min waiting for '$1' in daemon.log"
    sleep 1
  done
}

step_init() {
  "$slipway" init --nodes "$nodes" --name acceptance --control-planes 1 --filter guard \
    ${cilium:+--cilium-version "$cilium"} "$@" >cluster.yaml
  # Simulated machines get a stub of the filter, but this run tests the real installer.
  edit 's#example/slipway-xdp##'
  # The step 'policies' tests the change from audit mode to enforcement.
  edit 's/^  audit: false$/  audit: true/'
}

step_installer() {
  "$slipway" extension installer
  "$slipway" up --dry-run >first-plan.txt
}

step_up() {
  "$slipway" up --yes
  "$slipway" xdp status --node worker1
}

step_verify() { "$slipway" verify; }

step_policies() {
  edit 's/^  audit: true$/  audit: false/'
  expect_difference
  "$slipway" up --yes
  "$slipway" verify --html verify.html
}

step_drift() {
  printf '\ndaemon: {policy: repair}\n' >>cluster.yaml
  edit 's/^( +)- name: worker1$/&\n\1  labels: {acceptance: wanted}/'
  "$slipway" up --yes
  # An address of its own, because another daemon may run on this computer.
  "$slipway" serve --listen "127.253.$(($$ / 256 % 256)).$(($$ % 256)):9469" >daemon.log 2>&1 &
  daemon=$!
  trap 'kill "$daemon" && wait "$daemon"' EXIT
  await_daemon 'matches the spec'
  "$slipway" pause --reason 'acceptance run'
  # A second spec stands for an edit by hand, which would need talosctl.
  sed 's/acceptance: wanted/acceptance: drifted/' cluster.yaml >drifted.yaml
  "$slipway" up -f drifted.yaml --node worker1 --yes
  expect_difference
  "$slipway" resume --all
  await_daemon 'run [^ ]* succeeded'
  is_converged
}

step_wipe() {
  "$slipway" reprovision worker1 --yes --delete-emptydir-data
  "$slipway" verify
}

step_plan() { is_converged; }

# step NAME DESCRIPTION [ARGUMENT...]: runs step_NAME into NAME.log, and ends the script if it fails.
step() {
  local start=$SECONDS code=0
  printf '%-10s %-52s ' "$1" "$2"
  # The step gets a process group, so that a signal to this script ends all of it.
  trap 'kill -- "-$!"; wait; exit 130' INT TERM HUP
  set -m
  "step_$1" "${@:3}" >"$1.log" 2>&1 </dev/null &
  set +m
  wait $! || code=$?
  trap - INT TERM HUP
  ((code != 0)) || { echo "ok ($((SECONDS - start)) s)" && return; }
  echo FAILED
  tail -n 30 "$1.log" >&2
  "$slipway" support --to support.tar.gz >support.log 2>&1 || true
  [[ -e support.tar.gz ]] || fail "step $1 failed; read $PWD/$1.log. support.log says why there is no support bundle"
  fail "step $1 failed; read $PWD/$1.log. The support bundle is $PWD/support.tar.gz"
}

step init "write the spec from the blank machines" "$@"
step installer "build the installer with the packet filter"
if [[ $answer != yes ]]; then
  cat first-plan.txt >&2
  printf "Overwrite these disks of %s, and later wipe worker1? Only 'yes' is accepted: " "$nodes" >&2
  read -r answer || true
  [[ $answer == yes ]] || fail "no machine was changed; run this again with a new folder, and answer yes or add --yes"
fi
step up "install Talos, Kubernetes, Cilium and the filter"
step verify "check network, policies and filter"
step policies "enforce the network policies, and verify again"
step drift "change a node, and see the daemon repair it"
step wipe "wipe a worker, bring it back, and verify again"
step plan "find nothing left to change"
echo "All steps passed. The spec, the cluster's keys and the logs are in $PWD"
