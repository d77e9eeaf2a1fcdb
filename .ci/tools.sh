# shellcheck shell=bash
# Sourced by prepare.sh: finds helm, kubectl, talosctl, sops and actionlint, and fetches a missing one into .tools/bin.

TOOLS="$SLIPWAY_ROOT/.tools/bin"

# describe_tool NAME: sets the caller's variables.
#   query            the arguments that make it print its version
#   oldest, newest   the minor versions that are taken; no newest means no limit
#   version          the version to fetch, as conda-forge's package or from its makers' url
#   sums, member     the makers' checksum file, and the program's path if the download is an archive
describe_tool() {
  local arch
  arch="$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')"
  case "$1" in
    helm)
      query=(version --template '{{.Version}}') oldest=3.14 newest='' version=4.2.0 package=kubernetes-helm
      url="https://get.helm.sh/helm-v$version-linux-$arch.tar.gz"
      sums="$url.sha256" member="linux-$arch/helm"
      ;;
    kubectl)
      query=(version --client) oldest=1.34 newest=1.36 version=1.34.3 package=kubernetes-client
      url="https://dl.k8s.io/release/v$version/bin/linux/$arch/kubectl"
      sums="$url.sha256" member=''
      ;;
    talosctl)
      query=(version --client --short) oldest=1.12 newest=1.12 version=1.12.6 package=talosctl
      url="https://github.com/siderolabs/talos/releases/download/v$version/talosctl-linux-$arch"
      sums="${url%/*}/sha256sum.txt" member=''
      ;;
    sops)
      query=(--disable-version-check --version) oldest=3.10 newest='' version=3.13.1 package=go-sops
      url="https://github.com/getsops/sops/releases/download/v$version/sops-v$version.linux.$arch"
      sums="${url%/*}/sops-v$version.checksums.txt" member=''
      ;;
    actionlint)
      query=(-version) oldest=1.7 newest=1.7 version=1.7.12 package=actionlint
      url="https://github.com/rhysd/actionlint/releases/download/v$version/actionlint_${version}_linux_$arch.tar.gz"
      sums="${url%/*}/actionlint_${version}_checksums.txt" member=actionlint
      ;;
  esac
}

# prepare_tool NAME: exports the program's absolute path, helm's as SLIPWAY_HELM.
prepare_tool() {
  local name="$1" variable="SLIPWAY_${1^^}" query oldest newest version package url sums member wanted advice candidate fault
  describe_tool "$name"
  case "$newest" in
    "") wanted="$name $oldest or later" ;;
    "$oldest") wanted="$name $oldest" ;;
    *) wanted="$name $oldest to $newest" ;;
  esac
  advice="put $wanted on the PATH, or name it in $variable"
  # A program that the user has named is never replaced by another.
  if [[ -n ${!variable:-} ]]; then
    candidate="$(realpath -ms "${!variable}")"
    fault="$(find_fault "$candidate")"
    [[ -z $fault ]] || die "$variable=${!variable} $fault" "name another program, or unset $variable to have one fetched"
    export "$variable=$candidate"
    return
  fi
  for candidate in "$TOOLS/$name" "$(command -v "$name" || true)"; do
    [[ -e $candidate ]] || continue
    fault="$(find_fault "$candidate")"
    if [[ -z $fault ]]; then
      export "$variable=$(realpath -s "$candidate")"
      return
    fi
    say "note: $candidate $fault"
  done
  fetch_tool
  export "$variable=$TOOLS/$name"
}

# find_fault PATH: prints why this program is not taken, or nothing.
find_fault() {
  if [[ ! -f $1 || ! -x $1 ]]; then
    echo "is not an executable file"
  elif [[ ! "$("$1" "${query[@]}" 2>/dev/null)" =~ ([0-9]+\.[0-9]+)\.[0-9]+ ]]; then
    echo "does not print a version"
  elif ! printf '%s\n' "$oldest" "${BASH_REMATCH[1]}" ${newest:+"$newest"} | sort -CV; then
    echo "is version ${BASH_REMATCH[0]}, and $wanted is needed"
  fi
}

# fetch_tool: works beside .tools/bin and renames the program into it, so that a fetch that fails or is interrupted leaves nothing.
fetch_tool() (
  mkdir -p "$TOOLS"
  work="$(mktemp -d "$SLIPWAY_ROOT/.tools/fetch.XXXXXX")"
  trap 'rm -rf "$work"' EXIT
  say "fetching $name $version into .tools/bin (once) ..."
  if is_installed micromamba && create_conda_environment "$work/conda" "$package=$version"; then
    cp "$work/conda/bin/$name" "$work/program"
  else
    download_verified "$url" "$sums" "$work/download" "$advice"
    if [[ -n $member ]]; then tar -xzOf "$work/download" "$member" >"$work/program"; else mv "$work/download" "$work/program"; fi
  fi
  chmod 755 "$work/program"
  "$work/program" "${query[@]}" >/dev/null || lack "the fetched $name does not run on this machine" "$advice"
  mv -f "$work/program" "$TOOLS/$name"
)
