# shellcheck shell=bash
# The readiness probe: succeeds when the client has caught up, by the rule of CatchUp.cs. A pod cannot ask the other node.
port=$1 most=$2 pause=$3 settle=12 most_age=3
fail() { echo "$1"; exit 1; }
# Sets result to the value of the field $3 in the answer to the method $1 with the parameters $2.
try() {
  local body='{"jsonrpc":"2.0","id":1,"method":"'$1'","params":['$2']}' pattern='"'$3'": *"?([0-9]+|ok)'
  { exec 3<>"/dev/tcp/127.0.0.1/$port"; } 2>/dev/null || fail "it is starting: its RPC does not listen yet"
  printf 'POST / HTTP/1.0\r\nHost: 127.0.0.1:%s\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n%s' \
    "$port" "${#body}" "$body" >&3
  read -r -d '' -t 3 answer <&3
  [[ $answer =~ $pattern ]] && result=${BASH_REMATCH[1]}
}
ask() { try "$1" "$2" result || fail "$1: ${answer##*$'\r\n'}"; }
read_slots() {
  ask getMaxShredInsertSlot
  received=$result
  ask getSlot '{"commitment":"processed"}'
  slot=$result
}

ask getHealth
read_slots
slot_before=$slot received_before=$received
sleep "$pause"
read_slots
((received > 0)) || fail "it is starting: it has received no shreds yet"
((slot > slot_before)) || fail "it stands still at slot $slot"
((received > received_before)) || fail "it has received no shreds after slot $received"
((received - slot <= most)) || fail "it is $((received - slot)) slots behind"

# The file tells since when the client keeps up. /dev/shm is writable in every container, but outlasts its restart, so the name has the
# start time of the container's first process.
read -r -a process </proc/1/stat
mark=/dev/shm/slipway-keeps-up-${process[21]}
printf -v now '%(%s)T' -1
[[ -s $mark ]] || echo "$((now - pause))" >"$mark"
read -r since <"$mark" && ((now - since >= settle)) && exit 0

try getAccountInfo '"SysvarC1ock11111111111111111111111111111111",{"commitment":"processed","encoding":"jsonParsed"}' unixTimestamp &&
  ((now - result <= most_age && result - now <= most_age)) && exit 0
fail "it has not yet kept up for $settle seconds"
