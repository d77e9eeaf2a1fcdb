# shellcheck shell=bash
# Carries out one step of a switch. HolderScripts.cs describes the steps and their arguments.
set -eu
step=$1 ledger=$2 record=$2/slipway-holder-$3 port=$4 staked=${5-} expected=${6-} next=${7-} first=${8-} last=${9-}
names=("vote_history-$staked.bin" "tower-1_9-$staked.bin")
. record.sh

fail() { echo "$1" >&2; exit 1; }

# Ends a step that may succeed after another look at the pair.
postpone() { echo "$1" >&2; exit 75; }

# Sets $result to the number or the identity in the RPC's answer.
ask() {
  local body='{"jsonrpc":"2.0","id":1,"method":"'$1'","params":['${2-}']}' answer='' pattern='"(identity|result)": *"?([[:alnum:]]+)'
  result=''
  { exec 3<>"/dev/tcp/127.0.0.1/$port"; } 2>/dev/null || return 1
  printf 'POST / HTTP/1.0\r\nHost: 127.0.0.1:%s\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n%s' \
    "$port" "${#body}" "$body" >&3
  read -r -d '}' -t 5 answer <&3
  exec 3<&-
  [[ $answer =~ $pattern ]] && result=${BASH_REMATCH[2]}
}

identify() { ask getIdentity || true; identity=$result; }

public_key() { solana-keygen pubkey "$1" 2>/dev/null || true; }

# Keeps the lock until the step ends, so that nobody sees half a step.
begin() {
  exec 9<"$ledger"
  flock -w 10 9 || postpone "could not lock $ledger"
  found=''
  [[ ! -e $record ]] || read -r found <"$record" || true
  identify
  [[ ${found:--} == "$expected" ]] || postpone "its record of the holder has changed meanwhile"
  cd "$ledger"
}

commit() { write_record "$next" || fail "it cannot write to $ledger"; }
need_answer() { [[ $identity ]] || postpone "its RPC does not answer"; }
need_no_stake() { [[ $identity != "$staked" ]] || postpone "it has the identity already"; }
need_unstaked_key() { make_unstaked || fail "it cannot make an unstaked key in $ledger"; }
need_staked_key() { [[ $(public_key /keys/identity.json) == "$staked" ]] || fail "identity.json in its Secret is not $staked"; }

# Checks the slots that Slipway has chosen: the identity's blocks lie before $first, and its next leader slot after $last.
need_window() {
  [[ $last ]] || return 0
  if ! ask getSlot '{"commitment":"processed"}'; then
    # A holder whose replay hangs must still let go.
    [[ $step == release ]] || postpone "its RPC does not answer"
    return 0
  fi
  local slot=$result
  ((slot >= first)) || postpone "it has fallen behind"
  # A shred that lies further ahead was sent too early.
  if ask getMaxShredInsertSlot && ((result > slot && result - slot <= 128)); then slot=$result; fi
  ((slot <= last)) || postpone "a leader slot is about to begin"
}

# Fails the step on a timeout: the client goes on with a call whose caller has gone. Sets $said to the last line of a refusal.
set_identity() {
  local seconds=$1 status=0
  said=$(timeout "$seconds" agave-validator -l "$ledger" set-identity "${@:2}" 2>&1) || status=$?
  ((status != 124)) || fail "set-identity did not answer within $seconds s, and may still be carried out"
  said=${said##*$'\n'}
  return "$status"
}

print_history() {
  for name in "${names[@]}"; do
    [[ ! -s $name$1 ]] || echo "$name $(base64 -w 0 <"$name$1")"
  done
}

# The client accepts a stale vote history, so it must never find this one again.
shelve_history() {
  for name in "${names[@]}"; do
    [[ ! -e $name ]] || mv "$name" "$name.released"
  done
}

case $step in
  record)
    begin
    need_answer
    [[ $identity == "$staked" ]] || postpone "it does not run as $staked"
    commit
    ;;
  spare)
    begin
    need_no_stake
    commit
    shelve_history
    ;;
  prepare)
    need_staked_key
    begin
    need_answer
    need_no_stake
    need_unstaked_key
    # This is the key that it runs with. The call shows that the client takes such calls.
    set_identity 10 "$unstaked" || fail "$said"
    commit
    shelve_history
    ;;
  release)
    begin
    need_answer
    need_unstaked_key
    need_window
    commit
    if [[ $identity == "$staked" ]]; then
      set_identity 5 "$unstaked" || fail "$said"
    fi
    # The client only queues the change for the thread that votes.
    before='' SECONDS=0
    until now=$(print_history ""); [[ $now == "$before" ]]; do
      ((SECONDS < 5)) || fail "its vote history keeps changing"
      before=$now
      sleep 0.3
    done
    identify
    [[ $identity && $identity != "$staked" ]] || fail "it was not seen to let go of $staked"
    shelve_history
    print_history .released
    ;;
  take)
    need_staked_key
    # The step starts before the holder lets go, and waits here without the lock.
    files=()
    while read -r file || postpone "the vote history did not arrive whole"; [[ $file != end ]]; do files+=("$file"); done
    begin
    need_answer
    need_no_stake
    rm -f "${names[@]}"
    for file in "${files[@]}"; do
      name=${file%% *}
      { printf %s "${file#* }" | base64 -d >"$name.new" && sync "$name.new" && mv "$name.new" "$name"; } ||
        fail "it cannot write to $ledger"
    done
    need_window
    commit
    # Older clients neither demand a vote history nor know the flag that waives it.
    set_identity 10 /keys/identity.json ||
      { ((${#files[@]} == 0)) && set_identity 10 --do-not-require-vote-history /keys/identity.json; } || fail "$said"
    rm -f "${names[@]/%/.released}"
    identify
    [[ $identity == "$staked" ]] || fail "it was not seen to take $staked"
    ;;
esac
