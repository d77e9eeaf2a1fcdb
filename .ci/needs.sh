# shellcheck shell=bash
# Sourced by prepare.sh: all that a test, a stage or the release can need beside the .NET SDK. Tests name these in the trait Needs.

# A need consists of other needs, of PROGRAM-OR-PATH:DEBIAN-PACKAGE, and of FUNCTION() or FUNCTION(ARGUMENT), checked in the order given.
declare -A NEEDS=(
  [root]="check_root()"
  [namespaces]="root check_namespaces()"
  [x86-64]="check_x86_64()"
  [vectors]="check_vectors()"

  [helm]="prepare_tool(helm)"
  [helm-4]="helm check_helm_4()"
  [kubectl]="prepare_tool(kubectl)"
  [talosctl]="prepare_tool(talosctl)"
  [sops]="prepare_tool(sops)"
  [actionlint]="prepare_tool(actionlint)"
  [shellcheck]="prepare_shellcheck()"
  [csharpier]="prepare_csharpier()"

  [chromium]="chromium:chromium /usr/share/fonts/truetype/dejavu/DejaVuSans.ttf:fonts-dejavu-core check_chromium_sandbox()"
  [clang]="clang-$LLVM:clang-$LLVM"
  [curl]="curl:curl"
  [git]="git:git"
  [ip]="ip:iproute2"
  [openssl]="openssl:openssl"
  [perl]="perl:perl-base"
  [procps]="pkill:procps"
  [promtool]="promtool:prometheus"
  [script]="script:bsdutils"
  [site]="mkdocs:mkdocs /usr/share/mkdocs/themes/material:mkdocs-material black:black mypy:mypy"
  [skopeo]="skopeo:skopeo"
  [umoci]="umoci:umoci"
  [wget]="wget:wget"

  [compilers]="x86-64 clang llvm-strip-$LLVM:llvm-$LLVM ld.lld-$LLVM:lld-$LLVM cmake:cmake dpkg-shlibdeps:dpkg-dev
    /usr/include/bpf/bpf_helpers.h:libbpf-dev /usr/include/libelf.h:libelf-dev /usr/include/zlib.h:zlib1g-dev
    /usr/include/openssl/ssl.h:libssl-dev /usr/lib/x86_64-linux-gnu/libbpf.a:libbpf-dev"
  [release]="compilers git /usr/share/zoneinfo/UTC:tzdata /etc/ssl/certs/ca-certificates.crt:ca-certificates"
  [filter]="namespaces release procps ip:iproute2 nft:nftables runc:runc"
  [qemu]="namespaces x86-64 prepare_machines()"
  [image]="filter helm /usr/lib/podman/netavark:netavark prepare_conda_package(buildah=1.43.0)"

  [kernel]="filter helm promtool umoci dnsmasq:dnsmasq-base strace:strace"
  [machines]="filter qemu"
  [cluster]="image kubectl prepare_cluster()"
)
[[ -z ${SLIPWAY_CHROMIUM:-} ]] || NEEDS[chromium]="${NEEDS[chromium]#chromium:chromium}"

check_root() { [[ $(id -u) == 0 ]] || lack "root is needed" "run this as root, on a machine that you can throw away"; }
check_x86_64() { [[ $(uname -m) == x86_64 ]] || lack "an x86-64 machine is needed, and this one is $(uname -m)"; }
prepare_csharpier() { dotnet tool restore >/dev/null || lack "could not fetch csharpier from NuGet" "is this machine offline?"; }

check_namespaces() {
  unshare --net --mount true 2>/dev/null || lack "root may not make namespaces here" "start this container with --privileged"
}

# Root runs Chromium without its sandbox, because Chromium allows nothing else.
check_chromium_sandbox() {
  [[ $(id -u) == 0 || -u /usr/lib/chromium/chrome-sandbox ]] || unshare --map-root-user --net true 2>/dev/null ||
    lack "Chromium's sandbox cannot start without user namespaces" "on Debian: apt-get install chromium-sandbox"
}

prepare_shellcheck() {
  ! is_installed shellcheck || return 0
  is_installed micromamba || lack "shellcheck is missing" "on Debian: apt-get install shellcheck"
  prepare_conda_package shellcheck=0.10.0
}

check_vectors() {
  [[ -d $SLIPWAY_ROOT/../shared/vectors ]] ||
    lack "there is no ../shared/vectors" "it holds files that other projects published, which are no part of this repository"
}

check_helm_4() {
  prepare_tool helm
  [[ "$("$SLIPWAY_HELM" version --short)" != v3.* ]] || lack "helm 4 is needed, and $SLIPWAY_HELM is helm 3" "name one in SLIPWAY_HELM"
}

# missing_packages NEED...: a line for each.
missing_packages() {
  local need part
  for need in "$@"; do
    for part in ${NEEDS[$need]}; do
      case "$part" in
        *\)) ;;
        *:*) is_installed "${part%:*}" || echo "${part#*:}" ;;
        *) missing_packages "$part" ;;
      esac
    done
  done | sort -u
}

# install_for NEED...: one run of apt is much faster than one for each package.
install_for() {
  local packages
  mapfile -t packages < <(missing_packages "$@")
  install_packages "${packages[@]}"
}

# lack_packages FIRST-MISSING-FILE NEED
lack_packages() {
  local packages
  packages="$(missing_packages "$2")"
  lack "$1 is missing" "on Debian: apt-get install ${packages//$'\n'/ }"
}

# check_need NEED [COMMAND]: fetches what it can, and calls lack at the first part that is missing. COMMAND checks the needs within it.
check_need() {
  local part call
  for part in ${NEEDS[$1]}; do
    case "$part" in
      *\)) IFS='()' read -ra call <<<"$part"; "${call[@]}" ;;
      *:*) is_installed "${part%:*}" || lack_packages "${part%:*}" "$1" ;;
      *) "${2:-check_need}" "$part" ;;
    esac
  done
}

# require NEED...: gets these, or ends the script with the reason.
require() {
  local need
  install_for "$@"
  for need in "$@"; do check_need "$need"; done
}
