#!/bin/bash
# compacted.sh BUILD: writes compacted.tar.xz, given the build folder of release a4d2570. The archive is a data directory
# with the logs of tests/clients/py/compacted_test.py, as that release compacted them. tests/clients/compacted.sh reads it.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/clients/python.sh
. "$here/../../../clients/python.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
"$here/../../../with-muster.sh" --build "$1" --set "host.data_dir=$work/data" --set log.cleaner.backoff.ms=100 \
  "$python" "$here/../../../clients/py/compacted_test.py" {}
tar -C "$work" --numeric-owner --exclude='*.sock' --exclude='LOG*' -cJf "$here/compacted.tar.xz" data
