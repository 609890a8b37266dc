#!/bin/bash
# capture.sh COMMIT MUSTER: writes the fixtures of a release, given that release's executable.
set -euo pipefail
commit=$1 muster=$(realpath "$2")
cd "$(dirname "$0")/../.."
out=tests/released/$commit
work=$(mktemp -d)
host=
trap '[ -z "$host" ] || kill "$host"; rm -rf "$work"' EXIT
mkdir "$out"
git archive "$commit" sdk/include sdk/examples plugins/stores/memory tests/abi/every_kind | xz >"$out/sdk.tar.xz"
for signal in TERM KILL; do
  exec 3< <(exec "$muster" serve --set listener.bind=127.0.0.1:0 --set admin.bind= --set "host.data_dir=$work/$signal")
  host=$!
  read -r listening <&3
  build/release/bin/write_released_state "${listening##*:}"
  kill -s $signal "$host"
  wait "$host" || [ $signal = KILL ]
  host=
done
tar -C "$work" --numeric-owner --exclude='*.sock' -cJf "$out/data.tar.xz" TERM KILL
