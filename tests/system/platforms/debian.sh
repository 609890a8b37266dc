#!/bin/bash
# debian.sh SUITE ROOT COMMAND: runs a command in a clone of this checkout's last commit, as a user with sudo on a minimal
# Debian. The system is installed into the folder ROOT unless it is there. This needs root and debootstrap.
set -euo pipefail
[ $# -ge 3 ] || { sed -n '2,3s/^# //p' "$0" >&2; exit 2; }
suite=$1 root=$(realpath -m "$2") command=$3
[ -x "$root/usr/bin/sudo" ] || debootstrap --variant=minbase --include=sudo,git,ca-certificates "$suite" "$root"
if [ ! -f "$root/etc/sudoers.d/user" ]; then
  cp /etc/hosts /etc/resolv.conf "$root/etc"
  cp -r /usr/local/share/ca-certificates "$root/usr/local/share"
  echo 'user ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/user"
  chroot "$root" sh -c 'update-ca-certificates && useradd --create-home --shell /bin/bash user'
fi
git -C "$(dirname "$0")" bundle create --quiet "$root/tmp/muster.bundle" HEAD

# A process in a chroot may not create user namespaces, which Chromium and some tests need, so the root is replaced.
# The first shell stays as process 1, to reap orphans.
# shellcheck disable=SC2016  # The inner shells expand these.
exec unshare --mount --pid --fork --kill-child env -i PATH=/usr/sbin:/usr/bin LANG=C.UTF-8 bash -ec '
  mount --bind "$0" "$0" && cd "$0"
  mount -t proc proc proc && mount --rbind /dev dev && mount --rbind /sys sys
  pivot_root . mnt && umount --lazy /mnt
  runuser --login --whitelist-environment=LANG user -c "set -e; git init -q -b main muster; cd muster; git pull -q /tmp/muster.bundle; $1"
  exit' "$root" "$command"
