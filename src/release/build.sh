#!/usr/bin/env bash
# Builds the release into artifacts/release: the folder slipway, that folder as a tarball and a .deb, the NuGet packages of the .NET tool
# and the libraries, and SHA256SUMS. As root on Debian it installs missing compilers; otherwise it lists them.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../.ci/prepare.sh"
[[ $# == 0 ]] || die "src/release/build.sh takes no arguments" "it writes the release to artifacts/release"
prepare_dotnet
require compilers
cd "$SLIPWAY_ROOT"
umask 022
# ./test runs the analyzers; they do not change what is compiled.
export RunAnalyzers=false
# The projects form a dependency chain, so a second MSBuild process would only add startup time.
quiet=(-c Release -v q -nologo -m:1)

# Build in a temporary folder and rename it, so that a failed build leaves the previous release intact.
work="$SLIPWAY_ROOT/artifacts/release.new"
folder="$work/slipway"
# An existing probe may be linked against an older .NET or glibc, which MSBuild would not notice.
rm -rf "$work" artifacts/{probe,build}
trap 'rm -rf "$work"' EXIT

# A publish for one runtime cannot use the lock files. This checks its packages against them, except .NET's own compilers and runtime.
for project in src/Slipway.{Rehearsal,Agent}; do dotnet restore "$project" --locked-mode -v q -nodeReuse:false; done

say "release: the rehearsal and the probe ..."
dotnet publish src/Slipway.Rehearsal "${quiet[@]}" -r linux-x64 --self-contained -p:RehearsalAsOneFile=true -o "$work/rehearsal"

say "release: slipway ..."
dotnet publish src/Slipway.Cli "${quiet[@]}" -r linux-x64 -o "$work/native"
mkdir "$folder"
mv "$work/native/slipway" "$work/rehearsal"/{slipway-rehearsal,slipway-probe,slipway.service,StandInChart} "$folder"
rm -r "$work"/{native,rehearsal}

say "release: the filter's extension ..."
SLIPWAY="$folder/slipway" image/build.sh --to "$folder/slipway-xdp.tar" >&2

say "release: the .NET tool ..."
dotnet publish src/Slipway.Rehearsal "${quiet[@]}" -p:UseAppHost=false -o "$work/tool"
rm -f "$work/tool"/*.xml
cp "$folder/slipway-xdp.tar" "$work/tool"

say "release: the packages ..."
# The agent's list covers all three native programs, because the other two link a subset of its static libraries.
linked=src/Slipway.Agent/obj/linked.d
bundled=src/Slipway.Rehearsal/bin/Release/linux-x64/slipway-rehearsal.deps.json
src/release/notices.sh "$bundled" "$linked" >"$folder/THIRD-PARTY-NOTICES.txt"
src/release/notices.sh "$work/tool/slipway-rehearsal.deps.json" "$linked" >"$work/tool/THIRD-PARTY-NOTICES.txt"
for library in Slipway.{MachineConfig,Core,Talos}; do
  notices="$work/THIRD-PARTY-NOTICES.txt"
  src/release/notices.sh "src/$library/bin/Release/$library.deps.json" >"$notices"
  dotnet pack "src/$library" "${quiet[@]}" --no-build -p:ThirdPartyNotices="$notices" -o "$work"
  rm "$notices"
done
src/release/pack.sh "$work"
rm -rf artifacts/release
mv "$work" artifacts/release
ls -d artifacts/release/*
