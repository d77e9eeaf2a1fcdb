# shellcheck shell=bash
# progress.sh LEDGER DATA-FOLDER
# Prints how far the client's start has come. Only 'monitor' makes the admin call startProgress, and it never ends by itself.
exec 3< <(exec timeout 8 agave-validator -l "$1" monitor)
monitor=$!
# The whole process group of timeout is ended, because timeout passes on no signal that comes right after its fork.
trap 'kill -- "-$monitor" "$monitor" 2>/dev/null' EXIT
while read -r line <&3 || exit 1; do
  case $line in
    'Validator startup: '*) break ;;
    *Identity:*) echo Running; exit 0 ;;
    'Unable to connect'* | Failed*) exit 1 ;;
  esac
done
echo "${line#*: }"

# A client that logs to the terminal logs nothing of a download's progress, so only the file tells.
if [[ $line =~ DownloadingSnapshot\ \{\ slot:\ ([0-9]+) ]]; then
  stat -c 'bytes: %s' "$2"/{*,*/*}/remote/tmp-*-"${BASH_REMATCH[1]}"-* 2>/dev/null || true
fi
