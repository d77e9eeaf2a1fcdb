# shellcheck shell=bash
# Sourced by every script that compiles C or links a native program: selects the release of clang, lld and the other LLVM tools.

LLVM=22
# Debian keeps the unversioned names of each release here. MSBuild and the tests call the tools by those names.
[[ $PATH == "/usr/lib/llvm-$LLVM/bin:"* ]] || export PATH="/usr/lib/llvm-$LLVM/bin:$PATH"
