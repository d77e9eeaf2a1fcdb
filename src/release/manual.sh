#!/usr/bin/env bash
# manual.sh FOLDER: copies the manual into FOLDER, with links that work there. A file of the repository that a page links to, such as a
# patch or another README, is copied below docs/source. A link to a folder outside the manual becomes plain text.
set -euo pipefail
folder="$(realpath "${1:?usage: manual.sh FOLDER}")"
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
declare -A copied=()

# place_of FILE: prints the path of the file's copy. NuGet leaves out names that begin with a dot.
place_of() {
  case "$1" in
    README.md | docs | docs/*) echo "$folder/$1" ;;
    *) echo "$folder/docs/source/${1#.}" ;;
  esac
}

# links_in PAGE: the relative links of a page, without their anchors.
links_in() { grep -oP '\]\(\K[^)#:]+(?=[)#])' "$1" | sort -u || true; }

copy() {
  [[ -z ${copied[$1]:-} ]] || return 0
  copied[$1]=1
  local place link target
  place="$(place_of "$1")"
  install -Dm644 "$1" "$place"
  [[ $1 == *.md ]] || return 0
  for link in $(links_in "$1"); do
    target="$(realpath -e --relative-to=. "$(dirname "$1")/$link")"
    if [[ -f $target ]]; then
      copy "$target"
    elif [[ $target/ != docs/* ]]; then
      sed -i -E "s|\[([^]]*)\]\(${link//./\\.}\)|\1|g" "$place"
    fi
    sed -i -E "s|\]\(${link//./\\.}([)#])|]($(realpath -m --relative-to="${place%/*}" "$(place_of "$target")")\1|g" "$place"
  done
}

# Copy other files only if a page links to them, because trying an example leaves a secrets.yaml in docs/examples.
for page in README.md docs/*.md docs/*/*.md talos-patches/[0-9]*.yaml; do copy "$page"; done
