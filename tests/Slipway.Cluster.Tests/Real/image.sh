#!/usr/bin/env bash
# image.sh ARCHIVE NAME...: writes one image with all these names, as 'docker save' does. It has bash, busybox, flock and the folder image.
set -euo pipefail
archive=$1
shift
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/root/{bin,tmp}
chmod 1777 "$work/root/tmp"
install "$SLIPWAY_CLUSTER_TOOLS/busybox" "$work/root/bin/busybox"
install "$SLIPWAY_CLUSTER_TOOLS/bash-static" "$work/root/bin/bash"
install "$(dirname "${BASH_SOURCE[0]}")"/image/* "$work/root/bin"
grep -E '^(agave-validator|solana-keygen|cilium-dbg) ' "$(dirname "${BASH_SOURCE[0]}")/checked-commands.txt" \
  >"$work/root/bin/checked-commands.txt"
for applet in $("$SLIPWAY_CLUSTER_TOOLS/busybox" --list); do
  [[ -e $work/root/bin/$applet ]] || ln -s busybox "$work/root/bin/$applet"
done
# This busybox has no flock, and its timeout has other exit codes than the one in a validator's image.
for program in "$(command -v flock)" "$(command -v timeout)"; do
  install "$program" "$work/root/bin"
  ldd "$program" | grep -o '/[^ ]*' | xargs cp --dereference --parents --target-directory "$work/root"
done
chmod 755 "$work"/root{,/bin}
tar -cf "$work/layer.tar" -C "$work/root" .
printf '{"architecture":"amd64","os":"linux","config":{"Env":["PATH=/bin"],"Cmd":["idle"]},"rootfs":{"type":"layers","diff_ids":["%s"]}}' \
  "sha256:$(sha256sum <"$work/layer.tar" | cut -d ' ' -f 1)" >"$work/config.json"
names="$(printf '"%s",' "$@")"
printf '[{"Config":"config.json","RepoTags":[%s],"Layers":["layer.tar"]}]' "${names%,}" >"$work/manifest.json"
tar -cf "$archive" -C "$work" manifest.json config.json layer.tar
