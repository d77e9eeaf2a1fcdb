# shellcheck shell=sh
# Chooses the identity that the client starts with, by the record on the ledger's disk.
# shellcheck disable=SC2154 # The pod's command sets $key.
ledger=$1 record=$1/slipway-holder-$key least=0 state='' term=''
. record.sh
[ ! -e /holder/term ] || read -r least </holder/term
[ ! -e "$record" ] || read -r state term rest <"$record"
if [ "$state" = holder ] && [ "$term" -ge "$least" ]; then
  echo "starting as the holder of the staked identity"
  identity=/keys/identity.json
else
  echo "starting as a spare"
  [ "$state" != holder ] || write_record "spare 0 revoked" || exit 1
  make_unstaked || exit 1
  identity=$unstaked
fi
for argument; do
  shift
  [ "$argument" != --identity=@IDENTITY@ ] || argument=--identity=$identity
  set -- "$@" "$argument"
done
