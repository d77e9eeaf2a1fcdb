# shellcheck shell=sh
# Starts the client on the pod's CPUs, and passes a request to end on to it.
trap 'exit 143' TERM INT
ledger=$1 taken=$2 first='' last=''
shift 2
while read -r key value; do
  [ "$key" != Cpus_allowed_list: ] || allowed=$value
done </proc/self/status
IFS=,
for range in $allowed; do
  cpu=${range%-*}
  while [ "$cpu" -le "${range#*-}" ]; do
    case ",$taken," in *",$cpu,"*) ;; *) first=${first:-$cpu} last=$cpu ;; esac
    cpu=$((cpu + 1))
  done
done
unset IFS
for argument; do
  shift
  case $argument in
    *=@POH_CPU@) argument=${argument%=*}=${first:?no CPU is left for PoH} ;;
    *=@XDP_CPU@) argument=${argument%=*}=${last:?no CPU is left for XDP} ;;
  esac
  set -- "$@" "$argument"
done
agave-validator "$@" &
pid=$!
# The call has no deadline of its own, and a frozen client never answers it. One that has answered may need minutes to flush its state.
# shellcheck disable=SC2317,SC2329 # The trap calls it.
stop() {
  said=$(timeout 30 agave-validator -l "$ledger" exit --force)
  case $?:$said in
    0:* | *'Exit request sent'*) echo "$said" ;;
    124:*) kill -KILL "$pid" ;;
    *) kill "$pid" ;;
  esac
}
trap 'stop &' TERM INT
while wait "$pid"; status=$?; kill -0 "$pid" 2>/dev/null; do :; done
exit "$status"
