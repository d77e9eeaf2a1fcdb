#!/usr/bin/env bash
# bpf/build.sh OUTDIR: compiles the filter to OUTDIR/solana_xdp.bpf.o. The same sources give the same bytes wherever they
# lie: no path and no DWARF stays in the object, only BTF (which libbpf and verifier messages need).
set -euo pipefail

[ $# -eq 1 ] || { echo "usage: $0 OUTDIR" >&2; exit 2; }
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
mkdir -p "$1"
out="$(cd "$1" && pwd)/solana_xdp.bpf.o"

# Each version of clang makes other code. The filter's figures are of the oldest, so that one is preferred.
oldest=14
clang="${CLANG:-$(command -v "clang-$oldest" || echo clang)}"
strip="${LLVM_STRIP:-$(command -v "llvm-strip-$oldest" || echo llvm-strip)}"
for tool in "$clang" "$strip"; do
  command -v "$tool" >/dev/null || { echo "$0: $tool is not installed (Debian: clang, llvm, libbpf-dev)" >&2; exit 3; }
done
found="$("$clang" -dumpversion)"
[ "${found%%.*}" -ge "$oldest" ] || {
  echo "$0: $clang is version $found; the filter needs clang $oldest or later: install one, and name it in CLANG" >&2
  exit 3
}

# uapi's asm/ headers live in a directory of the machine's architecture; the types that the filter takes from them are the same on all.
arch="$(dpkg-architecture -qDEB_HOST_MULTIARCH 2>/dev/null || echo "$(uname -m)-linux-gnu")"
cd "$here"
"$clang" -target bpf -mcpu=v3 -O2 -g -std=gnu11 -Wall -Wextra -Werror -Wno-unused-parameter -Wno-address-of-packed-member \
  -ffile-prefix-map="$here"=. -fdebug-prefix-map="$here"=. -idirafter "/usr/include/$arch" -c solana_xdp.bpf.c -o "$out.part"
# libbpf reads neither the labels of jumps nor the relocations of line numbers, which are a third of the compressed object.
"$strip" -g --wildcard --strip-symbol='LBB*' --remove-section=.rel.BTF.ext "$out.part"
mv "$out.part" "$out"
