# shellcheck shell=bash
# Sourced after prepare.sh: gets the programs of the tests' Kubernetes cluster into .tools/cluster. They come out of packages of
# conda-forge and Debian, which are unpacked there and never installed: containerd's package would start a service.

export SLIPWAY_CLUSTER_TOOLS="$SLIPWAY_ROOT/.tools/cluster"
CLUSTER_CONDA=(kubernetes-server=1.34.3 kubernetes-node=1.34.3 etcd=3.4.16)
CLUSTER_DEBIAN=(containerd containernetworking-plugins bash-static busybox-static)

prepare_cluster() {
  local stamp="${CLUSTER_CONDA[*]} ${CLUSTER_DEBIAN[*]}"
  [[ "$(cat "$SLIPWAY_CLUSTER_TOOLS/packages" 2>/dev/null)" != "$stamp" ]] || return 0
  # Made beside its place and renamed, so that an interrupted fetch leaves nothing that looks whole.
  local work="$SLIPWAY_CLUSTER_TOOLS.new" file
  rm -rf "$work"
  mkdir -p "$work/tools"
  fetch_from_conda "$work/conda" "${CLUSTER_CONDA[@]}"
  download_debian_packages "$work" 2>/dev/null || { apt-get update -qq && download_debian_packages "$work"; } ||
    lack "could not fetch from Debian: ${CLUSTER_DEBIAN[*]}" "is this machine offline?"
  for file in "$work"/*.deb; do dpkg -x "$file" "$work/debian"; done
  mv "$work"/conda/bin/{etcd,kube-{apiserver,controller-manager,scheduler,proxy},kubelet} "$work/tools"
  for file in bin/{containerd,containerd-shim-runc-v2,ctr,bash-static,busybox} cni/{ptp,host-local,loopback}; do
    mv "$(find "$work/debian" -type f -path "*/$file")" "$work/tools"
  done
  printf '%s\n' "$stamp" >"$work/tools/packages"
  rm -rf "$SLIPWAY_CLUSTER_TOOLS"
  mv "$work/tools" "$SLIPWAY_CLUSTER_TOOLS"
  rm -rf "$work"
}

download_debian_packages() { (cd "$1" && apt-get download -qq -o APT::Sandbox::User= "${CLUSTER_DEBIAN[@]}"); }

# print_real_programs: each program's own word on its version.
print_real_programs() {
  local tools="$SLIPWAY_CLUSTER_TOOLS" name
  {
    for name in etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy containerd; do
      printf '%s %s\n' "$name" "$("$tools/$name" --version)"
    done
    printf '%s %s\n' runc "$(runc --version)" helm "$("$SLIPWAY_HELM" version --short)" \
      kubectl "$("$SLIPWAY_KUBECTL" version --client)" talosctl "$("$SLIPWAY_TALOSCTL" version --client --short | tr '\n' ' ')"
  } | sed -nE 's/^([a-z-]+) [^0-9]*([0-9]+\.[0-9]+\.[0-9]+).*/\1 \2/p' | paste -sd , | sed 's/,/, /g; s/^/real programs: /'
}
