# shellcheck shell=sh disable=SC2154 # The script that includes this one sets $ledger and $record.
# Writes a node's record and its unstaked key. Each node has a key of its own: two nodes with one identity end each other.
unstaked=$record-unstaked.json
make_unstaked() {
  [ -s "$unstaked" ] || {
    solana-keygen new --no-bip39-passphrase --silent --force --outfile "$unstaked.new" >&2 &&
      sync "$unstaked.new" && mv "$unstaked.new" "$unstaked"
  }
}
write_record() {
  echo "$1" >"$record.new" && sync "$record.new" && mv "$record.new" "$record" && sync "$ledger"
}
