# shellcheck shell=bash
# empty.sh KEY-OF-THE-RECORD LEDGER FOLDER... -- PATH-TO-KEEP...
# Deletes a stopped validator's data. It may be ended at any moment, and run again.
set -eu
shopt -s nullglob dotglob
ledger=$2 record=$2/slipway-holder-$1 state='' term='' mark=''
. record.sh
shift

# A full disk takes no new file, but the record's own block can still be overwritten.
commit() { write_record "$1" || { echo "$1" 1<>"$record" && sync "$record"; }; }

# This comes first: with the staked identity, a client cannot fetch the blocks that this identity has made.
[[ ! -e $record ]] || read -r state term mark <"$record" || true
if [[ $state == holder ]]; then
  commit "released $term emptied"
elif [[ $state == released && $mark != emptied ]]; then
  commit "spare 0 emptied"
fi

# One folder may lie in another, and another disk may be mounted in one.
kept=("$@")
while read -r _ _ _ _ point _; do kept+=("$(printf %b "${point//\\/\\0}")"); done </proc/self/mountinfo
own=$(solana-keygen pubkey "$unstaked" 2>/dev/null) || own=none

stays() {
  case ${1##*/} in
    # The unstaked key's history protects no stake, and may be of another Solana cluster.
    *-"$own".bin) return 1 ;;
    slipway-holder-* | vote_history-* | tower-* | lost+found) return 0 ;;
  esac
  for path in "${kept[@]}"; do
    [[ $path/ != "$1"/* ]] || return 0
  done
  return 1
}

for folder; do
  [[ $folder != -- ]] || break
  [[ -d $folder ]] || continue
  for entry in "$folder"/*; do
    if stays "$entry"; then echo "kept $entry"; else rm -rf "$entry"; fi
  done
  sync "$folder"
  echo "emptied $folder"
done
