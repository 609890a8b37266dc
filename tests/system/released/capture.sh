#!/bin/bash
# capture.sh COMMIT MUSTER [FOLDER]: writes the fixtures of a release, given that release's executable.
set -euo pipefail
commit=$1 muster=$(realpath "$2")
cd "$(dirname "$0")/../../.."
out=${3:-tests/system/released/$commit}
# shellcheck source=tests/support/host.sh
. tests/support/host.sh
work=$(mktemp -d)
trap 'kill_hosts; rm -rf "$work"' EXIT
mkdir -p "$out"
git archive "$commit" sdk/include sdk/examples plugins/stores/memory tests/abi/every_kind | xz >"$out/sdk.tar.xz"

# fill FOLDER SIGNAL WHAT [FLAG]...: serves FOLDER, writes the state or the access rules, and stops the host.
fill() {
  launch_host "$1" "$muster" serve "${free_ports[@]}" --data-dir "$work/$1" "${@:4}"
  "${MUSTER_BUILD:-build/release}/bin/write_released_state" "${host_address[$1]##*:}" ${3:+"$3"}
  if [ "$2" = KILL ]; then kill_host "$1"; else stop_host "$1"; fi
}
fill TERM TERM ''
fill KILL KILL ''
fill ACCESS TERM access --set authorizer.class.name=standard --set super.users=User:ANONYMOUS
cp -a "$work/TERM" "$work/STEERED"
launch_host STEERED "$muster" serve "${free_ports[@]}" --data-dir "$work/STEERED"
tests/support/python.sh tests/system/released/write_steering.py "$muster" "${host_address[STEERED]}"
stop_host STEERED
tar -C "$work" --numeric-owner --exclude='*.sock' -cJf "$out/data.tar.xz" TERM KILL ACCESS STEERED
for name in TERM STEERED; do "$muster" state export "$out/$name.state" --data-dir "$work/$name"; done
MUSTER_BUILD=${muster%/bin/muster} tests/support/python.sh tests/system/released/write_partial.py "$out/PARTIAL.state"
MUSTER_BUILD=${muster%/bin/muster} tests/support/python.sh tests/system/released/write_gateway.py "$work"
tar -C "$work" --numeric-owner --exclude='*.sock' -cJf "$out/gateway.tar.xz" UPSTREAM GATEWAY
mkdir "$work/marks"
MUSTER_BUILD=${muster%/bin/muster} tests/support/python.sh tests/system/released/write_marks.py "$work/marks"
tar -C "$work/marks" --numeric-owner --exclude='*.sock' -cJf "$out/marks.tar.xz" QUIET RESTORED_AT UPSTREAM GATEWAY
chmod 644 "$out"/*.state
