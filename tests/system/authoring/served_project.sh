#!/bin/bash
# served_project.sh MUSTER store|protocol: a user who is not root gets from `muster plugin new` to a serving host in five
# commands. The project passes its test and `muster plugin check`, and its groups survive `kill -9`. MUSTER is installed.
. "$(dirname "$0")/common.sh"
muster=$1 kind=$2
become_user
as_user+=("PATH=$(dirname "$muster"):$user_path" "CXXFLAGS=-Wall -Wextra -Wpedantic -Wshadow -Werror")

# The host starts with the command that `muster plugin new` has printed.
serve() {
  local words
  read -ra words < <(grep '^  muster serve' "$work/next")
  launch_host host "${as_user[@]}" "${words[@]}" "${free_ports[@]}"
  wait_for 60 "the host to be ready" is_ready host
}

# shows TEXT COMMAND...
shows() {
  "${as_user[@]}" "${@:2}" >"$work/shown" || fail "${*:2} failed: $(cat "$work/shown")"
  has_text "$work/shown" "$1"
}

step muster plugin new "my-$kind" --kind "$kind" >"$work/next"
cd "my-$kind"
step cmake -B build
step cmake --build build
serve

if [ "$kind" = store ]; then
  step muster topic create orders --partitions 1
  "$checkout/tests/support/python.sh" - "${host_address[host]}" <<'END'
import sys
from support.kafka_wire import Connection
client = Connection(sys.argv[1]).negotiate()
client.call("FindCoordinator", {"Key": "workers"}, 1)
client.call("OffsetCommit", {"GroupId": "workers", "GenerationIdOrMemberEpoch": -1,
                             "Topics": [{"Name": "orders", "Partitions": [{"CommittedOffset": 4711}]}]}, 8)
END
  grep -q workers data/my_store/groups.*.log || fail "the group is not in the new store"
else
  shows "leader=alice epoch=1" build/my_protocol_client workers alice "${host_address[host]}"
fi
shows workers muster group list
kill_host host
serve
shows workers muster group list
if [ "$kind" = store ]; then
  shows 4711 muster group offsets workers
else
  shows "leader=alice epoch=1" build/my_protocol_client workers bob "${host_address[host]}"
  shows my-protocol muster group describe workers
fi
stop_host host

! grep -E '@[A-Z_]+@' -- *.* || fail "a placeholder is left"
step ctest --test-dir build --output-on-failure --no-tests=error
shows passed muster plugin check "build/plugins/my_$kind/my_$kind.so"
! grep -E 'not (applicable|checked|sent)' "$work/shown" || fail "a check was left out"
echo "PASS $kind"
