#!/bin/bash
# A client reads compacted logs on disk, in memory, and as a release compacted them: compacted.sh BUILD CLIENT
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
build=$1 client=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tar -C "$work" -xf "$here/../system/released/a4d2570/compacted.tar.xz"

read_with() {
  echo "with $*"
  "$here/../with-muster.sh" --build "$build" --set log.cleaner.backoff.ms=100 "$@" "$here/kit.sh" {} compacted "$client"
}
read_with --set log.storage=disk
read_with --set log.storage=memory
read_with --set "host.data_dir=$work/data" --set log.cleaner.enable=false
