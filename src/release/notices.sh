#!/usr/bin/env bash
# notices.sh INPUT...: prints the notices of the third-party code that the inputs name. An input is the .deps.json of a .NET program or
# library, or the linker's list of the files that went into a static program. The texts come from NuGet's cache and from dpkg.
set -euo pipefail
shopt -s nullglob nocaseglob inherit_errexit
export LC_ALL=C
[[ $# != 0 ]] || { echo "usage: notices.sh INPUT..." >&2; exit 2; }
cache="$(realpath "$(dotnet nuget locals global-packages --list | sed -n 's/^.*global-packages: //p')")"
common=/usr/share/common-licenses
declare -A printed=() licences=()

fail() {
  echo "error: $1" >&2
  exit 1
}

heading() { printf '\n%s\n%s\n\n' "$1" "${1//?/=}"; }

# print_once FILE OWNER: prints a text only once, because many packages have the same long license.
print_once() {
  local sum
  sum="$(sha256sum <"$1")"
  if [[ -n ${printed[$sum]:-} ]]; then echo "Its ${1##*/} is that of ${printed[$sum]}."; else tr -d '\r' <"$1"; fi
  echo
  printed[$sum]="${printed[$sum]:-$2}"
}

# print_nuget ID/VERSION
print_nuget() {
  local nuspec="$cache/$1/${1%/*}.nuspec" name licence file
  field() { sed -n "s|.*<$1>\([^<]*\)<.*|\1|p" "$nuspec" | head -n 1; }
  name="$(field id) $(field version)"
  licence="$(sed -n 's|.*<license type="expression">\([^<]*\)<.*|\1|p' "$nuspec")"
  [[ -n $licence ]] || fail "the package $1 names no licence in $nuspec"
  licences[$licence]=1
  heading "$name"
  printf 'Licence: %s\nAuthors: %s\n%s\n\n' "$licence" "$(field authors)" "$(field copyright)"
  for file in "$cache/$1"/{licen[cs]e*,*notice*}; do print_once "$file" "$name"; done
}

# print_debian SOURCE=VERSION PACKAGE
print_debian() {
  local copyright="/usr/share/doc/$2/copyright" licence
  [[ -f $copyright ]] || fail "$copyright is missing: reinstall the package $2"
  heading "${1/=/ }"
  printf "Linked statically, as Debian builds it. Its source: apt-get source %s\n\n" "$1"
  print_once "$copyright" "$2"
  while read -r licence; do licences[${licence##*/}]=1; done < <(grep -ohE "$common/[A-Za-z0-9.-]*[A-Za-z0-9]" "$copyright")
}

# print_licence NAME: prints the license terms. The copyright holders are listed with each package.
print_licence() {
  local runtimes=("$cache"/microsoft.netcore.app.runtime.*/*/license*)
  heading "The licence $1"
  case "$1" in
    MIT) sed -n 's/\r//; /^Permission is hereby granted/,$p' "${runtimes[0]:?no runtime pack of .NET in $cache has the MIT licence}" ;;
    BSD-3-Clause) sed -n 's/University/copyright holder/; s/REGENTS/COPYRIGHT HOLDERS/; /^Redistribution/,$p' "$common/BSD" ;;
    *) cat "$common/$1" || fail "no text for the licence $1: add it to src/release/notices.sh" ;;
  esac
}

linked_files() { sed -n 's|^\(/.*\):$|\1|p' "$1" | sed 's/\\ / /g' | xargs -d '\n' realpath; }

nuget_packages() {
  case "$1" in
    *.deps.json) sed -n 's|^ *"path": "\(.*\)",\?$|\1|p; s|^ *"runtimepack\.\(.*/.*\)": {$|\L\1|p' "$1" ;;
    *) linked_files "$1" | sed -n "s|^$cache/\([^/]*/[^/]*\)/.*|\1|p" ;;
  esac
}

debian_packages() {
  [[ $1 != *.deps.json ]] || return 0
  local file owner
  linked_files "$1" | while read -r file; do
    [[ $file == /usr/lib/* ]] || continue
    owner="$(dpkg-query --search "$file")"
    # shellcheck disable=SC2016  # dpkg's fields, not the shell's
    dpkg-query --show --showformat '${source:Package}=${source:Version} ${Package}\n' "${owner%%: *}"
  done
}

nuget="$(for input; do nuget_packages "$input"; done | sort -u)"
debian="$(for input; do debian_packages "$input"; done | sort -u -k 1,1)"

echo "Notices of the third-party code that this package of Slipway holds or depends on. The texts of common licences are at the end."
for package in $nuget; do print_nuget "$package"; done
while read -r source package; do [[ -z $source ]] || print_debian "$source" "$package"; done <<<"$debian"
for licence in $(printf '%s\n' "${!licences[@]}" | sort); do print_licence "$licence"; done
