# shellcheck shell=bash
# show.sh show LEDGER KEY-OF-THE-RECORD COMMAND...
# Prints the record, the key in the Secret, the unstaked key, and what the command gets from the client's RPC.
record=$2/slipway-holder-$3 found=''
public_key() { solana-keygen pubkey "$1" 2>/dev/null; }

# A step has this lock from its record to its change of identity, so no look sees half a step.
exec 9<"$2" || exit 1
flock -s -w 10 9 || { echo "could not lock $2" >&2 && exit 75; }
[[ ! -e $record ]] || read -r found <"$record"
printf '%s\n' "$found" "$(public_key /keys/identity.json)" "$(public_key "$record-unstaked.json")"
"${@:4}" 2>/dev/null || true
