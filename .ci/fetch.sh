# shellcheck shell=bash
# Sourced by prepare.sh: the ways to get a program, which are apt, conda-forge and its makers' release.
#
#   SLIPWAY_DOWNLOAD_MIRROR=URL   download https://HOST/PATH from URL/HOST/PATH

# install_packages APT-PACKAGE...: tries, when we may; the caller checks the result.
install_packages() {
  [[ $# != 0 && $(id -u) == 0 ]] && is_installed apt-get || return 0
  say "installing $* ..."
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null 2>&1 || {
    apt-get update -qq >/dev/null 2>&1 || true
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null 2>&1 || true
  }
}

create_conda_environment() { micromamba create -qy -p "$1" --override-channels -c conda-forge "${@:2}" >&2; }

# fetch_from_conda FOLDER NAME=VERSION...
fetch_from_conda() {
  is_installed micromamba || lack "micromamba is not on the PATH, and is needed to fetch ${*:2}" \
    "install micromamba (one file; see the mamba project's installation guide)"
  say "fetching ${*:2} into .tools (once) ..."
  create_conda_environment "$@" || lack "could not fetch from conda-forge: ${*:2}" "is this machine offline?"
}

# prepare_conda_package NAME=VERSION: installs it with its libraries into .tools/NAME.
prepare_conda_package() {
  local folder="$SLIPWAY_ROOT/.tools/${1%=*}"
  [[ "$(cat "$folder/packages" 2>/dev/null)" != "$1" ]] || return 0
  rm -rf "$folder"
  fetch_from_conda "$folder" "$1"
  printf '%s\n' "$1" >"$folder/packages"
}

# download URL FILE ADVICE
download() {
  local from="$1"
  [[ -z ${SLIPWAY_DOWNLOAD_MIRROR:-} ]] || from="${SLIPWAY_DOWNLOAD_MIRROR%/}/${1#https://}"
  if is_installed curl; then
    curl --fail --silent --show-error --location --connect-timeout 20 --speed-time 60 --output "$2" "$from"
  elif is_installed wget; then
    wget --quiet --tries 1 --timeout 60 --output-document "$2" "$from"
  else
    DownloadUrl="$from" DownloadFolder="${2%/*}" DownloadName="${2##*/}" \
      dotnet msbuild "$SLIPWAY_ROOT/.ci/download.proj" -v:q -nologo -nodeReuse:false >&2
  fi || lack "could not download $from" "set SLIPWAY_DOWNLOAD_MIRROR to a mirror that this machine reaches," "or $3"
}

# download_verified URL CHECKSUMS-URL FILE ADVICE: the checksum file has one SHA-256 sum alone, or lines as sha256sum prints them.
# It comes from the same server, so it exposes a damaged download, but not a forged release.
download_verified() {
  local expected found
  require_programs awk tar gzip
  download "$2" "$3.sums" "$4"
  download "$1" "$3" "$4"
  expected="$(awk -v file="${1##*/}" '{ name = $2; sub(/.*[*\/]/, "", name) }
    length($1) == 64 && (NF == 1 || name == file) { print $1; exit }' "$3.sums")"
  # A proxy may answer with a page of its own.
  [[ -n $expected ]] || lack "${2##*/} has no checksum of ${1##*/}, which was not installed" "$4"
  found="$(sha256sum <"$3" | cut -d ' ' -f 1)"
  [[ $found == "$expected" ]] || die "${1##*/} does not match the checksum in ${2##*/}, and was not installed" \
    "expected: $expected" "found:    $found" "run this again, or $4"
}
