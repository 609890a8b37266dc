#!/bin/bash
# capture.sh COMMIT MUSTER: writes the fixtures of a release, given that release's executable.
set -euo pipefail
commit=$1 muster=$(realpath "$2")
cd "$(dirname "$0")/../../.."
out=tests/system/released/$commit
work=$(mktemp -d)
host=
trap '[ -z "$host" ] || kill "$host"; rm -rf "$work"' EXIT
mkdir -p "$out"
git archive "$commit" sdk/include sdk/examples plugins/stores/memory tests/abi/every_kind | xz >"$out/sdk.tar.xz"

# fill FOLDER SIGNAL WHAT [FLAG]...: serves FOLDER, writes the state or the access rules, and stops the host.
fill() {
  exec 3< <(exec "$muster" serve --set listener.bind=127.0.0.1:0 --set admin.bind= --data-dir "$work/$1" "${@:4}")
  host=$!
  read -r listening <&3
  build/release/bin/write_released_state "${listening##*:}" ${3:+"$3"}
  kill -s "$2" "$host"
  wait "$host" || [ "$2" = KILL ]
  host=
}
fill TERM TERM ''
fill KILL KILL ''
fill ACCESS TERM access --set authorizer.class.name=standard --set super.users=User:ANONYMOUS
tar -C "$work" --numeric-owner --exclude='*.sock' -cJf "$out/data.tar.xz" TERM KILL ACCESS
"$muster" state export "$out/TERM.state" --data-dir "$work/TERM"
chmod 644 "$out/TERM.state"
