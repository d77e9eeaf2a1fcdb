#!/usr/bin/env bash
# Makes the README's pictures from real output: run.svg of a rehearsal on a terminal, and status.png of the page of 'slipway serve'.
# Start ./run once before, which builds Slipway. Needs chromium, curl and util-linux' script.
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
PATH="$here/../../src/Slipway.Rehearsal/bin/Release:$here/../../.tools/bin:$PATH"
listen=127.0.0.1:19469
work="$(mktemp -d)"
started=()
trap 'kill "${started[@]}" 2>/dev/null; wait; rm -rf "$work"' EXIT
cd "$work"

# Repeats a command until it succeeds, for at most five minutes.
await() {
  for _ in $(seq 300); do
    "$@" && return
    sleep 1
  done
  echo "timed out waiting for: $*" >&2
  return 1
}

# Keeps what a terminal shows in the end: the live view hides the cursor, and erases itself line by line before its last state.
last_screen() {
  local text
  text="$(tr -d '\r')"
  printf '%s%s\n' "${text%%$'\e[?25l'*}" "${text##*$'\e[2K'}" | sed -E 's/\x1b\[[0-9;?]*[A-Za-ln-z]//g; s/\x1b[=>]//g; s/ +$//'
}

to_svg() {
  sed 's/&/\&amp;/g; s/</\&lt;/g' | awk -v esc=$'\e' '
    BEGIN {
      split("0= 1=bold 38;5;8=grey 90=grey 38;5;2=green 32=green 38;5;11=yellow 93=yellow 38;5;9=red 91=red", pairs, " ")
      for (i in pairs) { split(pairs[i], pair, "="); class[pair[1]] = pair[2] }
    }
    {
      count = split($0, parts, esc "\\[")
      line = parts[1]
      for (i = 2; i <= count; i++) {
        end = index(parts[i], "m")
        name = class[substr(parts[i], 1, end - 1)]
        text = substr(parts[i], end + 1)
        line = line (name == "" ? text : "<tspan class=\"" name "\">" text "</tspan>")
      }
      lines = lines sprintf("<text x=\"16\" y=\"%d\">%s</text>\n", 10 + NR * 18, line)
    }
    END {
      printf "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"710\" height=\"%d\" xml:space=\"preserve\">\n", 26 + NR * 18
      print "<style>text { font: 14px \"DejaVu Sans Mono\", Menlo, Consolas, monospace; fill: #e6e9ed; white-space: pre; }"
      print ".bold { font-weight: bold; } .grey { fill: #9aa5b1; } .green { fill: #4cc27d; }"
      print ".yellow { fill: #e6b04a; } .red { fill: #ff7a6e; }</style>"
      printf "<rect width=\"100%%\" height=\"100%%\" rx=\"8\" fill=\"#111418\"/>\n%s</svg>\n", lines
    }'
}

cp "$here/../examples/jupiter.yaml" .
run="slipway rehearse -f jupiter.yaml --verify"
env -u NO_COLOR TERM=xterm LANG=C.UTF-8 script -qec "stty cols 80 rows 50; $run" /dev/null </dev/null >run.txt
{ printf '$ %s\n...\n' "$run" && last_screen <run.txt | sed -n '/ is up:/,$p'; } | to_svg >"$here/run.svg"

slipway rehearse --blank --dir lab >lab.log 2>&1 &
started+=($!)
await grep -q "press Ctrl-C" lab.log
nodes="$(grep -oP -- '--nodes \K\S+' lab.log)"
cd lab
slipway init --nodes "$nodes" --offline --image registry.example/agave:v4.5.0 --cluster mainnet \
  --vote-account YourVoteAccount1111111111111111111111111111 >cluster.yaml
slipway up --identity practice-key.json --yes --progress none >up.log
slipway validator switch main --yes --progress none >switch.log
slipway serve --listen "$listen" >serve.log &
started+=($!)
shows_validators() { [[ "$(curl -s --noproxy '*' "http://$listen/")" == *'id="validators"'* ]]; }
await shows_validators
browser=(--headless --disable-gpu --hide-scrollbars --no-proxy-server --disable-background-networking --user-data-dir="$work/browser")
[ "$EUID" -ne 0 ] || browser+=(--no-sandbox)
"${SLIPWAY_CHROMIUM:-chromium}" "${browser[@]}" --host-resolver-rules="MAP * ~NOTFOUND, EXCLUDE 127.*" --window-size=760,736 \
  --screenshot="$here/status.png" "http://$listen/" 2>browser.log
echo "wrote run.svg and status.png in $here"
