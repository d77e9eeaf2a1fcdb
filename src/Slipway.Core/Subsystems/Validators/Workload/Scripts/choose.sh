# shellcheck shell=sh
# Chooses the identity that the client starts with, by the record on the ledger's disk.
# shellcheck disable=SC2154 # The pod's command sets $key.
ledger=$1 record=$1/slipway-holder-$key least=0 state='' term=''
. record.sh
[ ! -e "$record" ] || read -r state term rest <"$record"
read_term() {
  [ ! -e /holder/term ] || read -r least </holder/term
  [ "$least" -gt 0 ] 2>/dev/null
}
# Without a term nothing tells whether the record was revoked. Waiting loses nothing, and kubelet mounts a new ConfigMap by itself.
if [ "$state" = holder ] && ! read_term; then
  echo "waiting: the ConfigMap with the holder's term is missing, and 'slipway up' puts it back"
  trap 'exit 143' TERM INT
  until read_term; do sleep 1; done
  read -r state term rest <"$record"
fi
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
