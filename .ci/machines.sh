# shellcheck shell=bash
# Sourced after prepare.sh: gets what the virtual machines of the tests are made of, under .tools/machines. All of it comes out of the
# packages of one Debian release, which are unpacked there and never installed: the same QEMU on every developer's machine.
# apt works with a configuration, lists and a cache of its own; only the mirror's address is the user's.
#
#   SLIPWAY_MACHINE_PACKAGES=FOLDER   take the .deb files in this folder instead; `tests/machine.sh --download FOLDER` fills one
#   SLIPWAY_DEBIAN_MIRROR=URL         a mirror of Debian, where apt's own sources name none

MACHINES="$SLIPWAY_ROOT/.tools/machines"
MACHINE_RELEASE="trixie"
# QEMU depends on ipxe-qemu, which has the iPXE of tests/netboot.sh.
MACHINE_PROGRAMS=(qemu-system-x86 busybox-static kmod runc ethtool)
# Before the path of one of those programs: it runs with the libraries that came with it.
# shellcheck disable=SC2034  # for the scripts that source this
MACHINE_LOADER=("$MACHINES/programs/usr/lib64/ld-linux-x86-64.so.2" --library-path "$MACHINES/programs/usr/lib/x86_64-linux-gnu")
# Talos 1.10 and 1.11 run Linux 6.12, 1.12 to 1.14 run 6.18.
MACHINE_KERNELS=(6.12 6.18 newest)

# prepare_machines: fetches what is missing; with everything there it only looks.
prepare_machines() {
  [[ -n $(missing_machine_parts) ]] || return 0
  mkdir -p "$MACHINES/kernels"
  # In a subshell, so that what was half-made goes however it ends. Two runs at once wait for each other.
  (
    exec 9>"$MACHINES/lock"
    flock 9
    # A run that was killed could not tidy up.
    rm -rf "$MACHINES"/fetch.*
    missing="$(missing_machine_parts)"
    [[ -n $missing ]] || exit 0
    work="$(mktemp -d "$MACHINES/fetch.XXXXXX")"
    trap 'rm -rf "$work"' EXIT
    packages="${SLIPWAY_MACHINE_PACKAGES:-}"
    if [[ -z $packages ]]; then
      packages="$work/packages"
      # shellcheck disable=SC2086  # one word a part
      download_machine_packages "$packages" $missing
    fi
    compgen -G "$packages/*.deb" >/dev/null || die "SLIPWAY_MACHINE_PACKAGES=$packages has no .deb files"
    for part in $missing; do
      if [[ $part == programs ]]; then unpack_programs "$packages" "$work/$part"; else unpack_kernel "$packages" "$part" "$work/$part"; fi
    done
  )
}

# missing_machine_parts: "programs" and the kernels that are not there.
missing_machine_parts() {
  local line
  [[ "$(cat "$MACHINES/programs/packages" 2>/dev/null)" == "${MACHINE_PROGRAMS[*]}" ]] || printf 'programs\n'
  for line in "${MACHINE_KERNELS[@]}"; do [[ -d $MACHINES/kernels/$line ]] || printf '%s\n' "$line"; done
}

# download_machine_packages FOLDER PART...: the packages of the programs with all that they need, and those of the kernels.
download_machine_packages() {
  local folder="$1" apt="$1/apt" part known names
  shift
  say "fetching QEMU and Linux as Debian packages: $* (up to 450 MB, once) ..."
  mkdir -p "$folder/partial" "$apt/lists/partial"
  write_apt_configuration "$folder" "$apt"
  run_apt apt-get update
  known="$(APT_CONFIG="$apt/apt.conf" apt-cache search --names-only '^linux-(image|binary|modules)-[0-9]' | cut -d ' ' -f 1)"
  for part in "$@"; do
    if [[ $part == programs ]]; then
      run_apt apt-get install --download-only --yes "${MACHINE_PROGRAMS[@]}"
    else
      names="$(kernel_packages "$part" <<<"$known")"
      # shellcheck disable=SC2086  # one word a package
      (cd "$folder" && run_apt apt-get download $names)
    fi
  done
  rm -rf "$apt" "$folder/partial"
}

# write_apt_configuration FOLDER APT: an apt that knows one release, has nothing installed and keeps its packages in FOLDER.
write_apt_configuration() {
  local mirror="${SLIPWAY_DEBIAN_MIRROR:-}" suite
  command -v apt-get >/dev/null || lack "the virtual machines of the tests are made of Debian packages, and there is no apt-get here" \
    "set SLIPWAY_MACHINE_PACKAGES to a folder with the .deb files" \
    "on a Debian machine, 'tests/machine.sh --download FOLDER' fills one"
  # shellcheck disable=SC2016  # apt's variables
  [[ -n $mirror ]] || mirror="$(apt-get indextargets --no-release-info --format '$(RELEASE) $(REPO_URI)' 'Created-By: Packages' |
    awk '$1 !~ /-/ { print $2; exit }')"
  [[ -n $mirror ]] || lack "apt's sources name no Debian mirror" "set SLIPWAY_DEBIAN_MIRROR to the address of one"
  for suite in "$MACHINE_RELEASE" "$MACHINE_RELEASE-backports"; do
    printf 'deb [arch=amd64 signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] %s %s main\n' "$mirror" "$suite"
  done >"$2/sources.list"
  : >"$2/status"
  {
    # Proxies and the like are the user's.
    apt-config dump Acquire | grep -v IndexTargets
    printf '%s;\n' 'Dir::Etc::main "/dev/null"' 'Dir::Etc::parts "/dev/null"' 'Dir::Etc::preferences "/dev/null"' \
      'Dir::Etc::preferencesparts "/dev/null"' 'Dir::Etc::sourceparts "/dev/null"' "Dir::Etc::sourcelist \"$2/sources.list\"" \
      "Dir::State \"$2\"" "Dir::State::status \"$2/status\"" "Dir::Cache \"$2\"" "Dir::Cache::archives \"$1\"" \
      'APT::Architecture "amd64"' 'APT::Install-Recommends "false"' 'APT::Sandbox::User ""' 'Debug::NoLocking "true"' \
      'APT::Update::Error-Mode "any"'
  } >"$2/apt.conf"
}

# run_apt PROGRAM ARGUMENT...: says nothing unless it fails.
run_apt() {
  local log
  log="$(APT_CONFIG="$apt/apt.conf" "$@" -qq 2>&1)" || {
    tail -n 5 <<<"$log" >&2
    lack "the packages of the virtual machines could not be fetched ('$*')" \
      "is this machine offline? then set SLIPWAY_MACHINE_PACKAGES to a folder with the .deb files"
  }
}

# kernel_packages LINE <NAMES: the packages of the newest kernel of a line (6.12, or "newest"): image and modules in one or in two.
kernel_packages() {
  local names versions version
  names="$(cat)"
  versions="$(sed -nE 's/^linux-(image|binary)-([0-9]+\.[0-9]+\.[0-9]+\+deb[0-9.]+)-amd64$/\2/p' <<<"$names" | sort -Vu)"
  if [[ $1 == newest ]]; then
    version="$(tail -n 1 <<<"$versions")"
  else
    version="$(grep "^${1//./\\.}\." <<<"$versions" | tail -n 1)"
    if [[ -z $version ]]; then
      # The first that sorts behind the line.
      version="$(printf '%s\n' "$1.99999" "$versions" | sort -V | sed "1,/^${1//./\\.}\.99999$/d" | head -n 1)"
      [[ -z $version ]] || say "note: Linux $1 has left the mirror; ${version%%+*} is tried in its place"
    fi
  fi
  [[ -n $version ]] || die "no package of Linux $1 or newer was found" "expected: linux-image-$1.*-amd64"
  grep -E "^linux-(image|binary|modules)-${version//[.+]/\\&}-amd64$" <<<"$names"
}

# unpack_programs PACKAGES WORK: QEMU with its libraries down to libc, and busybox for the guest.
unpack_programs() {
  local file
  mkdir "$2"
  for file in "$1"/*.deb; do
    if [[ $(basename "$file") != linux-* ]]; then dpkg -x "$file" "$2"; fi
  done
  [[ -x $2/usr/bin/qemu-system-x86_64 && -x $2/usr/bin/busybox ]] || die "$1 lacks the packages of ${MACHINE_PROGRAMS[*]}"
  [[ -f $2/usr/share/qemu/pxe-e1000.rom ]] || die "$1 lacks the package ipxe-qemu"
  rm -rf "${2:?}"/{etc,var} "$2"/usr/share/{doc,man,locale,info}
  # Where QEMU looks for its own files before it looks in /usr: beside the running program, which is the loader.
  ln -s ../../.. "$2/usr/lib/x86_64-linux-gnu/qemu-bundle"
  printf '%s\n' "${MACHINE_PROGRAMS[*]}" >"$2/packages"
  rm -rf "$MACHINES/programs"
  mv "$2" "$MACHINES/programs"
}

# unpack_kernel PACKAGES LINE WORK: leaves kernels/LINE with boot/vmlinuz-VERSION and the modules of that version.
unpack_kernel() {
  local name names
  mkdir "$3"
  names="$(find "$1" -name 'linux-*.deb' -printf '%f\n' | sed 's/_.*//' | kernel_packages "$2")"
  for name in $names; do dpkg -x "$1/$name"_*.deb "$3"; done
  # Debian 13 has /lib in /usr/lib; some packages still say /lib.
  if [[ -d $3/lib/modules ]]; then mkdir -p "$3/usr/lib" && mv "$3/lib/modules" "$3/usr/lib/"; fi
  rm -rf "${3:?}/usr/share"
  mv "$3" "$MACHINES/kernels/$2"
}

# pack_folder FOLDER: as an archive that the kernel unpacks into its first root. Archives can follow each other.
pack_folder() { (cd "$1" && find . | "$MACHINES/programs/usr/bin/busybox" cpio -o -H newc -R 0:0 2>/dev/null); }

# prepare_agent: builds the node agent and the filter into artifacts/, as image/build.sh does, when a source is newer.
# It shares obj/ with the solution, so do not build that at the same time.
prepare_agent() {
  (
    cd "$SLIPWAY_ROOT" || exit
    mkdir -p artifacts
    exec 9>artifacts/lock
    flock 9
    if is_older artifacts/bpf/solana_xdp.bpf.o bpf .ci/llvm.sh; then bash bpf/build.sh artifacts/bpf; fi
    if is_older artifacts/agent/xdp-agent src/Slipway.Agent src/Slipway.Xdp src/Slipway.MachineConfig/Diagnostics \
      src/Slipway.Core/{Spec/CpuSet,Common/Files/DraftFile}.cs src/Directory.* .ci/llvm.sh; then
      say "building the node agent ..."
      # A test runner's own settings are not for this compiler.
      # shellcheck disable=SC2046  # one word a variable
      unset $(compgen -e | grep -i '^msbuild' || true) || true
      dotnet publish src/Slipway.Agent -c Release -o artifacts/agent -p:RunAnalyzers=false -v q -nologo --disable-build-servers >&2 9>&-
      touch artifacts/agent/xdp-agent
    fi
  )
}

# is_older FILE SOURCE...: whether a source changed since the file was made.
is_older() {
  [[ ! -f $1 ]] || [[ -n $(find "${@:2}" \( -name obj -o -name bin \) -prune -o -type f -newer "$1" -print -quit) ]]
}
