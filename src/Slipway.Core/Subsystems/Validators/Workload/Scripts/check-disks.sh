# shellcheck shell=sh
# check-disks.sh FOLDER-IN-THE-POD FOLDER-ON-THE-NODE DISK...
# Fails unless each disk is mounted. The folder of a disk that died stays on the system disk, which a validator would fill.
in_pod=$1 on_node=$2
shift 2
for disk; do
  # The fourth field of a mounted disk is its root, '/', and that of a folder is a path.
  if ! grep -q " / $in_pod/$disk " /proc/self/mountinfo; then
    echo "$on_node/$disk is on the system disk: its data disk is not mounted"
    exit 1
  fi
done
