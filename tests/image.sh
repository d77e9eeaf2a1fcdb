#!/usr/bin/env bash
# tests/image.sh [FOLDER]: builds the Dockerfile with buildah, and writes the image localhost/slipway:test to artifacts/image/slipway.tar,
# as 'docker save' does. FOLDER holds the programs: the release's by default, or a plain build of Slipway.Rehearsal.
# No registry is asked: the base image is made of this machine's libraries.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../.ci/prepare.sh"
. "$SLIPWAY_ROOT/.ci/release.sh"
programs="${1:-$SLIPWAY_RELEASE/slipway}"
[[ -x $programs/slipway ]] || die "there is no $programs/slipway" "src/release/build.sh builds it"
prepare_dotnet
require image
BUILDAH="$SLIPWAY_ROOT/.tools/buildah"
umask 022
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT

export TMPDIR="$work"
buildah() { unshare --net "$BUILDAH/bin/buildah" --root "$work/storage" --runroot "$work/run" --storage-driver vfs "$@"; }
options=(--quiet --signature-policy "$BUILDAH/etc/containers/policy.json")

mkdir -p "$work/base"
mkdir -m 1777 "$work/base/tmp"
cp -L --parents -t "$work/base" /lib64/ld-linux-x86-64.so.2 /etc/ssl/certs/ca-certificates.crt \
  /lib/x86_64-linux-gnu/lib{c.so.6,m.so.6,dl.so.2,rt.so.1,pthread.so.0,gcc_s.so.1,stdc++.so.6,ssl.so.3,crypto.so.3}
cp -r --parents -t "$work/base" /usr/share/zoneinfo
printf 'app:x:1654:1654::/home/app:/bin/sh\n' >"$work/base/etc/passwd"
if grep -qs '"frameworks"' "$programs/slipway.runtimeconfig.json"; then
  mkdir -p "$work/base/usr/share/dotnet"
  cp -rL "$DOTNET_ROOT"/{host,shared} "$work/base/usr/share/dotnet"
fi
printf 'FROM scratch\nCOPY . /\nENV PATH=/usr/bin:/bin\n' >"$work/base.Dockerfile"
buildah build "${options[@]}" --file "$work/base.Dockerfile" --tag localhost/base "$work/base" >/dev/null

# What a checkout has after ./run and the release's build.
mkdir -p "$work"/context/{artifacts/release,.tools/bin} "$(dirname "$SLIPWAY_IMAGE")"
cp "$SLIPWAY_ROOT"/{Dockerfile,.dockerignore} "$work/context"
cp -r "$programs/." "$work/context/artifacts/release/slipway"
cp "$SLIPWAY_HELM" "$work/context/.tools/bin/helm"
buildah build "${options[@]}" --pull=never --from localhost/base --tag "docker-archive:$work/image.tar:localhost/slipway:test" \
  "$work/context" >/dev/null
mv "$work/image.tar" "$SLIPWAY_IMAGE"
