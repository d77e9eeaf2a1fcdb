#!/usr/bin/env bash
# './run real': makes three Talos machines in QEMU, gives them to tests/acceptance.sh, and removes them.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/prepare.sh"

usage="usage: ./run real [--cilium 1.16|newest]"
case "$*" in
  "" | "--cilium newest") versions=() ;;
  "--cilium 1.16") versions=(--cilium 1.16) ;;
  -h | --help) echo "$usage" && exit ;;
  *) die "$usage" "see 'The acceptance run' in docs/reference/compatibility.md" ;;
esac

# talosctl takes the network's first address for this computer, and numbers the machines from the second.
network=10.55.0.0/24 machines=10.55.0.2-4
state="$HOME/.talos/clusters/slipway"
cluster=(--state "${state%/*}" --name slipway)

list_lacks() {
  local free
  free="$(awk '/^MemAvailable:/ { print int($2 / 1048576) }' /proc/meminfo)"
  [[ -c /dev/kvm ]] || echo "KVM: there is no /dev/kvm; enable virtualization in the firmware, or nested virtualization in the hypervisor"
  [[ $(id -u) == 0 ]] || echo "root: talosctl makes a network bridge; run this with sudo"
  ((free >= 10)) || echo "memory: 10 GiB are needed, and $free are available; close other programs, or use a larger computer"
  if ! is_installed docker; then
    echo "docker: it runs Talos' imager; on Debian: apt-get install docker.io"
  elif [[ $(id -u) == 0 ]] && ! docker info &>/dev/null; then
    echo "docker: its daemon does not answer; start it: systemctl start docker"
  fi
  is_installed qemu-system-x86_64 || echo "QEMU and its UEFI firmware; on Debian: apt-get install qemu-system-x86 ovmf"
  PATH="$PATH:/usr/sbin" is_installed iptables || echo "iptables; on Debian: apt-get install iptables"
  grep -w avx2 /proc/cpuinfo | grep -w sha_ni >/dev/null ||
    echo "CPU: a validator's node needs x86-64 with avx2 and sha_ni; use a computer with AMD Zen, Intel Ice Lake or later"
  [[ -n ${SLIPWAY:-} ]] || is_installed dotnet || echo "dotnet: put the .NET 11 SDK on root's PATH, or name a built release in SLIPWAY"
  [[ -z ${SLIPWAY:-} ]] || is_installed "$SLIPWAY" || echo "slipway: there is no $SLIPWAY; unset SLIPWAY to have the release built"
}

# give_back: what root has built and logged in the checkout would stop its owner's next build.
give_back() { [[ -z ${SUDO_UID:-} ]] || chown -R --from=root --reference="$SLIPWAY_ROOT" "$SLIPWAY_ROOT"; }

# exempt_pods -I|-D: with docker's br_netfilter, talosctl's NAT would also take packets from a node to another node's pods.
exempt_pods() { PATH="$PATH:/usr/sbin" iptables -t nat "$1" POSTROUTING -s "$network" -d 10.244.0.0/16 -j ACCEPT; }

remove_machines() {
  exempt_pods -D 2>/dev/null || true
  [[ -d $state ]] || return 0
  cp "$state"/*.log "$folder/machines" 2>/dev/null || true
  say "removing the machines ..."
  "$SLIPWAY_TALOSCTL" cluster destroy "${cluster[@]}" >&2 ||
    die "talosctl could not remove the machines" "end the processes that $state/*.pid name, and delete that folder and their bridge"
}

# talosctl does not wait for blank machines. They get new fingerprints when their clocks are first set, so two looks must agree.
await_machines() {
  local before='' now
  for _ in {1..30}; do
    now="$("$SLIPWAY" discover "$machines" -o json 2>machines/discover.log | grep -i 'fingerprint"' || true)"
    [[ $now != "$before" || $(grep -c . <<<"$now") != 3 ]] || return 0
    before="$now"
    sleep 20
  done
  die "timed out after 10 min waiting for: $machines in maintenance mode" "read their consoles in $folder/machines" \
    "a firewall on this computer must let them reach its DHCP and DNS"
}

mapfile -t lacks < <(list_lacks)
((${#lacks[@]} == 0)) || die "./run real lacks:" "${lacks[@]}"
trap give_back EXIT
require helm talosctl
[[ ! -e $state ]] || die "$state holds the machines of another run" \
  "if that run has ended, remove them: $(printf '%q ' "$SLIPWAY_TALOSCTL" cluster destroy "${cluster[@]}")"
if [[ -z ${SLIPWAY:-} ]]; then
  "$SLIPWAY_ROOT/src/release/build.sh" >&2
  SLIPWAY="$SLIPWAY_ROOT/artifacts/release/slipway/slipway"
fi
SLIPWAY="$(realpath -s "$(command -v "$SLIPWAY")")"
export SLIPWAY

folder="$SLIPWAY_ROOT/artifacts/real/$(date +%Y%m%d-%H%M%S)"
mkdir -p "$folder/machines"
cd "$folder"
trap 'remove_machines; give_back' EXIT
# talosctl writes configs into its working folder; nothing uses them. The rehearsal's kind of machine 'qemu' has the same sizes.
env -C machines "$SLIPWAY_TALOSCTL" cluster create qemu "${cluster[@]}" --presets iso,maintenance --talos-version v1.13.9 \
  --cidr "$network" --controlplanes 1 --workers 2 --cpus-controlplanes 2 --cpus-workers 2 \
  --memory-controlplanes 3GiB --memory-workers 3GiB --disks virtio:20GiB --talosconfig-destination "$folder/machines/talosconfig" \
  --image-factory-url "${SLIPWAY_ISO_FACTORY:-https://factory.talos.dev/}" >&2 ||
  die "talosctl could not make the machines" "its reason is above; it needs the internet, and UEFI firmware (on Debian: ovmf)"
exempt_pods -I
say "waiting for the machines to boot ..."
await_machines
# No question is needed: these disks were made a moment ago.
"$SLIPWAY_ROOT/tests/acceptance.sh" --yes --dir "$folder" "$machines" "${versions[@]}"
