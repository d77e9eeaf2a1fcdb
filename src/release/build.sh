#!/usr/bin/env bash
# Builds the release into artifacts/release: the folder slipway, that folder as a tarball and a .deb, the NuGet packages of the .NET tool
# and the libraries, and SHA256SUMS. As root on Debian it installs the compilers that it misses; otherwise it names them.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../../.ci/prepare.sh"
[[ $# == 0 ]] || die "src/release/build.sh takes no arguments" "it writes the release to artifacts/release"
prepare_dotnet
require compilers
cd "$SLIPWAY_ROOT"
umask 022
# ./test runs the analyzers; they do not change what is compiled.
export RunAnalyzers=false
# The projects depend on each other in a row, so a second process of MSBuild would only cost its start.
quiet=(-c Release -v q -nologo -m:1)

# Made beside its place and renamed, so that a build that fails leaves the former release as it was.
work="$SLIPWAY_ROOT/artifacts/release.new"
folder="$work/slipway"
# An earlier probe may hold an older .NET or glibc, which MSBuild would not notice.
rm -rf "$work" artifacts/{probe,build}
trap 'rm -rf "$work"' EXIT

# First, because it is quick and checks the version of clang.
bash bpf/build.sh artifacts/bpf >&2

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
# The agent's list stands for all three native programs: the other two link only a part of its static libraries.
linked=src/Slipway.Agent/obj/linked.d
bundled=src/Slipway.Rehearsal/bin/Release/net10.0/linux-x64/slipway-rehearsal.deps.json
src/release/notices.sh "$bundled" "$linked" >"$folder/THIRD-PARTY-NOTICES.txt"
src/release/notices.sh "$work/tool/slipway-rehearsal.deps.json" "$linked" >"$work/tool/THIRD-PARTY-NOTICES.txt"
for library in Slipway.{MachineConfig,Core,Talos}; do
  notices="$work/THIRD-PARTY-NOTICES.txt"
  src/release/notices.sh "src/$library/bin/Release/net10.0/$library.deps.json" >"$notices"
  dotnet pack "src/$library" "${quiet[@]}" --no-build -p:ThirdPartyNotices="$notices" -o "$work"
  rm "$notices"
done
src/release/pack.sh "$work"
rm -rf artifacts/release
mv "$work" artifacts/release
ls -d artifacts/release/*
