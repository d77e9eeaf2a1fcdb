#!/usr/bin/env bash
# Boots a virtual machine with a kernel that Talos nodes run, the node agent, the filter, and four kinds of NICs.
# QEMU emulates it in software: no KVM is needed, nothing of this computer's kernel or network is touched.
#
#   tests/machine.sh                      a shell on Linux 6.12; `exit` ends the machine
#   tests/machine.sh 6.18                 the same on 6.18, or on the `newest`
#   tests/machine.sh 6.18 -c 'COMMAND'    runs a command there, prints its output and ends with its exit code
#   tests/machine.sh 6.18 <COMMANDS       the same with what comes by standard input
#
#   --files FOLDER      lay these files over the machine's root
#   --append ARGUMENTS  add to the kernel's command line
#   -- ARGUMENTS        QEMU's own, in the place of 2 CPUs, 1 GB and the four NICs
#   --download FOLDER   only fetch the packages that all of this is made of, for a computer without a mirror
#
# In the machine, `xdp-agent run` needs no options: its configuration is /usr/local/etc/slipway/xdp.json.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/../.ci/prepare.sh"
. "$SLIPWAY_ROOT/.ci/machines.sh"

# What a machine can load, with all that these need: NICs first, then what nodes and containers use.
MACHINE_MODULES=(virtio_net igb vmxnet3 e1000e veth 8021q bonding bridge br_netfilter macvlan dummy overlay nvme
  nf_conntrack nf_tables nft_ct nft_limit nft_nat tcp_bbr sch_fq)

# pack_modules LINE: prints the archive's path. Made when the list of modules is new.
pack_modules() {
  local kernel="$MACHINES/kernels/$1" archive version work queue=("${MACHINE_MODULES[@]}") name file seen=" "
  archive="$kernel/modules-$(cksum <<<"${MACHINE_MODULES[*]}" | cut -d ' ' -f 1).cpio"
  if [[ ! -f $archive ]]; then
    version="$(ls "$kernel/usr/lib/modules")"
    work="$(mktemp -d "$kernel/pack.XXXXXX")"
    mkdir -p "$work/lib/modules/$version"
    while [[ ${#queue[@]} -gt 0 ]]; do
      name="${queue[0]//-/_}"
      queue=("${queue[@]:1}")
      if [[ $seen == *" $name "* ]]; then continue; fi
      seen+="$name "
      # A file may have a dash where the module has an underscore. Without a file it is built in.
      file="$(find "$kernel/usr/lib/modules" -name "${name//_/[-_]}.ko*" -print -quit)"
      [[ -n $file ]] || continue
      # The guest's busybox reads no .xz.
      xz -dc "$file" >"$work/lib/modules/$version/$name.ko"
      IFS=, read -r -a needs <<<"$("${MACHINE_LOADER[@]}" "$MACHINES/programs/usr/sbin/modinfo" -F depends "$file")"
      queue+=("${needs[@]}")
    done
    "${MACHINE_LOADER[@]}" "$MACHINES/programs/usr/sbin/depmod" -b "$work" "$version" 2>/dev/null
    pack_folder "$work" >"$work.cpio"
    mv "$work.cpio" "$archive"
    rm -rf "$work"
  fi
  printf '%s\n' "$archive"
}

kernel="" command="" files="" append="" port="" devices=()
while [[ $# -gt 0 ]]; do
  case "$1" in
    -h | --help) sed -n '2,/^set/{/^#/s/^# \{0,1\}//p}' "${BASH_SOURCE[0]}"; exit ;;
    -c) command="${2:?-c needs a command}"; shift 2 ;;
    --files) files="${2:?--files needs a folder}"; shift 2 ;;
    --append) append="${2?--append needs kernel arguments}"; shift 2 ;;
    --download) download_machine_packages "$(realpath -m "${2:?--download needs a folder}")" programs "${MACHINE_KERNELS[@]}"; exit ;;
    # For the tests: only fetch and build.
    --prepare) prepare_machines; prepare_agent; exit ;;
    # For the tests: commands come through this socket; its folder is the machine's, where its console is written to.
    --port) port="${2:?--port needs the path of a socket}"; shift 2 ;;
    --) shift; devices=("$@"); break ;;
    -*) die "there is no option $1" "see: tests/machine.sh --help" ;;
    *)
      [[ -z $kernel ]] || die "one machine has one kernel, but here are '$kernel' and '$1'"
      kernel="$1"
      shift
      ;;
  esac
done
kernel="${kernel:-6.12}"
[[ " ${MACHINE_KERNELS[*]} " == *" $kernel "* ]] || die "there is no kernel '$kernel'" "expected one of: ${MACHINE_KERNELS[*]}"
# A console that nobody types at would never hear of the end of its input.
if [[ -z $port && -z $command && ! -t 0 ]]; then
  command="$(cat)"
  [[ -n $command ]] || die "there is no command: neither -c nor anything on standard input"
fi
prepare_machines
prepare_agent

if [[ -n $port ]]; then
  work="$(dirname "$port")"
else
  work="$(mktemp -d)"
  trap 'rm -rf "$work"' EXIT
fi
root="$work/root" usr="$MACHINES/programs/usr"
mkdir -p "$root"/{bin,sbin,dev,proc,sys,lib64,usr/{bin,sbin},usr/lib/slipway,usr/lib/x86_64-linux-gnu,usr/local/etc/slipway}
cp "$usr/bin/busybox" "$root/bin/busybox"
cp "$SLIPWAY_ROOT/tests/Slipway.Machines.Tests/Guest/init" "$root/init"
cp "$SLIPWAY_ROOT/artifacts/agent/xdp-agent" "$root/usr/bin/"
cp "$SLIPWAY_ROOT/artifacts/bpf/solana_xdp.bpf.o" "$root/usr/lib/slipway/"
# Containers start in it as on a node; only runc and ethtool need libraries.
cp "$usr"/sbin/{runc,ethtool} "$root/usr/bin/"
cp -L "$usr/lib64/ld-linux-x86-64.so.2" "$root/lib64/"
cp -L "$usr"/lib/x86_64-linux-gnu/{libc.so.6,libm.so.6,libmnl.so.0,libseccomp.so.2} "$root/usr/lib/x86_64-linux-gnu/"
[[ -z $files ]] || cp -a "$files/." "$root/"
cat "$(pack_modules "$kernel")" <(pack_folder "$root") >"$work/root.cpio"

if [[ ${#devices[@]} == 0 ]]; then
  devices=(-smp 2 -m 1024)
  for nic in virtio-net-pci igb vmxnet3 e1000e; do devices+=(-netdev "user,id=$nic,restrict=on" -device "$nic,netdev=$nic"); done
fi
# Five levels of page tables and copying byte by byte ("fast strings") are slow to emulate.
qemu=("${MACHINE_LOADER[@]}" "$usr/bin/qemu-system-x86_64" -machine q35 -accel "tcg,thread=multi" -display none -vga none -nic none
  -cpu "max,-la57,-erms,-fsrm,-fsrs,-fzrm"
  -no-reboot -monitor none -kernel "$(find "$MACHINES/kernels/$kernel" -name 'vmlinuz*')" -initrd "$work/root.cpio"
  -device virtio-serial -device "virtserialport,chardev=port" "${devices[@]}")
# On a busy computer the guest now and then misjudges how fast its TSC runs; its clock was 40 times too fast then.
arguments="console=ttyS0 panic=-1 loglevel=4 clocksource=hpet tsc=unstable $append"

if [[ -n $port ]]; then
  # The machine ends with the thread that started this script.
  exec setpriv --pdeathsig KILL "${qemu[@]}" -serial "file:$work/console" \
    -chardev "socket,id=port,path=$port,server=on,wait=off" -append "$arguments" </dev/null
elif [[ -z $command ]]; then
  say "booting; 'exit' ends the machine, Ctrl-A X kills it"
  "${qemu[@]}" -serial mon:stdio -chardev null,id=port -append "$arguments shell"
else
  mkfifo "$work/orders"
  exec 3<>"$work/orders"
  printf '%s\n' "$(base64 -w 0 <<<"$command")" "$(base64 -w 0 <<<"poweroff -f")" >&3
  "${qemu[@]}" -serial "file:$work/console" \
    -chardev "file,id=port,path=$work/answer,input-path=$work/orders" -append "$arguments" </dev/null
  read -r code _ <"$work/answer" || { tail -n 50 "$work/console" >&2; die "the machine ended before the command did"; }
  tail -n +2 "$work/answer"
  exit "$code"
fi
