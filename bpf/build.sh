#!/usr/bin/env bash
# bpf/build.sh OUTDIR [SOURCE]: compiles the filter to OUTDIR/solana_xdp.bpf.o, or another BPF program in the same way. The same sources
# give the same bytes wherever they lie: no path and no DWARF stays in the object, only BTF (which libbpf and verifier messages need).
set -euo pipefail

[[ $# == [12] ]] || { echo "usage: $0 OUTDIR [SOURCE]" >&2; exit 2; }
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
. "$here/../.ci/llvm.sh"
source="${2:-$here/solana_xdp.bpf.c}"
name="$(basename "$source" .c)"
mkdir -p "$1"
out="$(cd "$1" && pwd)/$name.o"

clang="${CLANG:-clang-$LLVM}"
strip="${LLVM_STRIP:-llvm-strip-$LLVM}"
for tool in "$clang" "$strip"; do
  command -v "$tool" >/dev/null || { echo "$0: $tool is not installed (Debian: clang-$LLVM, llvm-$LLVM, libbpf-dev)" >&2; exit 3; }
done

# uapi's asm/ headers live in a directory of the machine's architecture; the types that the filter takes from them are the same on all.
arch="$(dpkg-architecture -qDEB_HOST_MULTIARCH 2>/dev/null || echo "$(uname -m)-linux-gnu")"
cd "$(dirname "$source")"
# C23 with GNU extensions, because libbpf's headers use 'asm'.
"$clang" -target bpf -mcpu=v3 -O2 -g -std=gnu23 -Wall -Wextra -Werror -Wno-unused-parameter -Wno-address-of-packed-member \
  -ffile-prefix-map="$PWD"=. -idirafter "/usr/include/$arch" -c "$name.c" -o "$out.part"
# libbpf does not read the relocations of line numbers.
"$strip" -g --remove-section=.rel.BTF.ext "$out.part"
mv "$out.part" "$out"
