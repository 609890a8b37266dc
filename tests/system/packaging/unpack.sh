#!/bin/bash
# unpack.sh FOLDER deb|tarball ROOT: unpacks the packages in FOLDER below ROOT, and prints the installation's prefix.
set -euo pipefail
packages=$1 format=$2 root=$3
if [ "$format" = deb ]; then
  for package in "$packages"/muster{,-sdk}_*.deb; do dpkg-deb --extract "$package" "$root"; done
  echo "$root/usr"
else
  tar -C "$root" -xzf "$packages"/muster-*.tar.gz
  mv "$root"/muster-* "$root/moved"
  echo "$root/moved"
fi
