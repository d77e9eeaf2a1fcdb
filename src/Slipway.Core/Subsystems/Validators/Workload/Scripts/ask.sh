# shellcheck shell=bash
# ask.sh PORT REQUEST... MOST-BYTES
# Prints the RPC's answer to each request. The images of a validator and of Cilium have bash, and no program for HTTP.
separator=''
for body in "${@:2:$#-2}"; do
  exec 3<>"/dev/tcp/127.0.0.1/$1" || exit
  printf 'POST / HTTP/1.0\r\nHost: 127.0.0.1:%s\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n%s' \
    "$1" "${#body}" "$body" >&3
  printf %s "$separator"
  head -c "${!#}" <&3 || exit
  separator=$'\36'
done
