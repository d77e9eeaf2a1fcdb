#!/usr/bin/env bash
# image/build.sh [ARGUMENTS]: compiles the filter, publishes the agent, and makes the system extension's image of both.
# Arguments go to `slipway extension build`. What it leaves: artifacts/bpf, artifacts/agent, and slipway-xdp.tar here.
# SLIPWAY names a slipway that is built already.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
. "$root/.ci/llvm.sh"

bash "$root/bpf/build.sh" "$root/artifacts/bpf"
# MSBuild goes by the times of files, and a library that apt has just installed can be years old.
rm -rf "$root/src/Slipway.Agent/bin/Release/linux-x64/native"
dotnet publish "$root/src/Slipway.Agent" -c Release -o "$root/artifacts/agent" -p:RunAnalyzers=false -v q -nologo -m:1
notices="$root/artifacts/agent/THIRD-PARTY-NOTICES.txt"
"$root/src/release/notices.sh" "$root"/src/Slipway.Agent/{obj/linked.d,bin/Release/linux-x64/xdp-agent.deps.json} >"$notices"
slipway=(dotnet run --project "$root/src/Slipway.Cli" -c Release --)
[[ -z ${SLIPWAY:-} ]] || slipway=("$SLIPWAY")
"${slipway[@]}" extension build --agent "$root/artifacts/agent/xdp-agent" --object "$root/artifacts/bpf/solana_xdp.bpf.o" \
  --notices "$notices" "$@"
