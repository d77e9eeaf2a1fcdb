# shellcheck shell=bash
# kill.sh kill LEDGER KEY-OF-THE-RECORD NEW-RECORD
# Kills the client. Prints 'revoked' if it has also written the record, with which the container starts again as a spare.
ledger=$2 record=$2/slipway-holder-$3 option=' (--ledger|-l)[ =]' identity=' (--identity|-i)[ =][^@]' clients=()
. record.sh

# The line is sent once kubelet has taken the command. So one that arrives after Slipway has given up ends nobody.
read -r -t 3 || exit 0

# A pod may see the processes of other containers, which have another root. The first process takes no signal from here.
for process in /proc/[0-9]*; do
  if [[ $process != /proc/1 && $process/root -ef / ]] && mapfile -d '' words <"$process/cmdline"; then
    [[ ! "${words[*]} " =~ $option"$ledger " || ! ${words[*]} =~ $identity ]] || clients+=("${process#/proc/}")
  fi
done
((${#clients[@]} > 0)) || exit 0

# The container ends with its client, and this script with it. So the client is only stopped until the record is on the disk.
# The shared lock keeps steps out, and does not wait for looks at a frozen client.
trap 'kill -KILL "${clients[@]}"' EXIT
kill -STOP "${clients[@]}" && exec 9<"$ledger" && flock -s -w 2 9 && write_record "$4" && echo revoked
