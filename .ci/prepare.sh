# shellcheck shell=bash
# Sourced first by ./run, ./test and the release: checks the system and the .NET SDK, and loads the functions that get the rest.
# Programs are fetched into .tools. Only root on Debian gets missing packages installed, by apt.

SLIPWAY_ROOT="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"

export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
# The compiler is done before profiling its own code would pay off.
export DOTNET_TieredPGO=0
# Offline, NuGet cannot look up vulnerabilities. That must not stop a build whose packages are all there, except in .ci/run.
export WarningsNotAsErrors="${WarningsNotAsErrors-NU1900}"

say() { printf '%s\n' "$*" >&2; }

die() {
  say "error: $1"
  shift
  local line
  for line in "$@"; do say "  $line"; done
  exit 1
}

# macOS has bash 3.2, which must understand everything up to here.
[[ $(uname -s) == Linux ]] || die "$0 needs Linux, and this is $(uname -s)" \
  "the simulated machines, the tests and the release's build run in a Linux container or virtual machine with the .NET 11 SDK" \
  "on macOS, slipway itself is meant to manage real machines: dotnet run --project src/Slipway.Cli -- --help"

# lack LINE...: like die, for something that this user or machine does not have. ./test sets lack_file, and skips what needs it.
lack() {
  [[ -n ${lack_file:-} ]] || die "$@"
  printf '%s\n' "$@" >"$lack_file"
  exit 1
}

# is_installed PROGRAM-OR-PATH
is_installed() { [[ $1 == /* && -e $1 ]] || command -v "$1" >/dev/null; }

# require_programs NAME...: for the base system, without which the scripts themselves cannot work.
require_programs() {
  local program
  for program in "$@"; do is_installed "$program" || die "$program is missing" "install it from your distribution"; done
}

sort -CV </dev/null 2>/dev/null || die "BusyBox's programs are not enough" "install coreutils, findutils, grep and util-linux"

# A slim Debian has no ICU, and the SDK then refuses to start; nothing of ours needs a culture.
[[ "$(PATH="$PATH:/usr/sbin:/sbin" ldconfig -p 2>/dev/null)" == *libicuuc* ]] || export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1

prepare_dotnet() {
  command -v dotnet >/dev/null || die "the .NET 11 SDK is needed, and 'dotnet' is not on PATH" \
    "install it from the .NET download page or your distribution, then run this again"
  (cd "$SLIPWAY_ROOT" && dotnet --version &>/dev/null) ||
    die "the .NET 11 SDK is needed; installed are: $(dotnet --list-sdks 2>/dev/null | cut -d ' ' -f 1 | paste -sd ' ' | grep . || echo none)"

  # The built program looks for the runtime at a few fixed places; tell it when dotnet lives elsewhere.
  local home
  home="$(dirname "$(readlink -f "$(command -v dotnet)")")"
  if [[ -z ${DOTNET_ROOT:-} && -d $home/host/fxr ]]; then export DOTNET_ROOT="$home"; fi
}

. "$SLIPWAY_ROOT/.ci/llvm.sh"
. "$SLIPWAY_ROOT/.ci/fetch.sh"
. "$SLIPWAY_ROOT/.ci/tools.sh"
. "$SLIPWAY_ROOT/.ci/needs.sh"
