#!/bin/bash
# Tests that the harness reports failures: verdict.awk on prepared results, and the scripts on a machine without a JDK.
set -u
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# expect STATUS TEXT COMMAND...
expect() {
  local output status
  output=$("${@:3}" 2>&1)
  status=$?
  [[ $status = "$1" && $output = *"$2"* ]] && return
  echo "FAIL ${*:3}: expected status $1 and '$2', got status $status and '$output'"
  exit 1
}

# verdict ROW...: judges these results, written with commas for tabs.
verdict() {
  printf '%s\n' "$@" | tr , '\t' | awk -f "$here/verdict.awk" <(printf 'C\ta\trequired\nC\tb\trace\n') -
}
expect 0 "1 of 1" verdict PASS,C,a PASS,C,b
expect 0 "known difference" verdict PASS,C,a FAIL,C,b
expect 1 "did not run: C.a" verdict PASS,C,b
expect 1 "0 of 1" verdict NOTREMOTE,C,a
expect 1 "0 of 1" verdict FAIL,C,a PASS,C,a
expect 1 "failed: C.<class>" verdict PASS,C,a 'FAIL,C,<class>'
expect 1 "failed: C.b" verdict PASS,C,a 'FAIL,C,b,0,the server exited with 139 during the test'

ln -s "$(type -P false)" "$work/javac"
without_jdk() {
  expect 77 "no JDK" env PATH="$work:$PATH" TMPDIR="$work" CI= "$@"
  expect 1 "no JDK" env PATH="$work:$PATH" TMPDIR="$work" CI=true "$@"
}
without_jdk "$here/check.sh" HeartbeatRequestTest
without_jdk "$here/check.sh" tools
without_jdk "$here/../clients/crash.sh" "${MUSTER_BUILD:?}" 1
without_jdk "$here/../with-muster.sh" --build "$MUSTER_BUILD" "$here/../clients/soak.sh" {} classic 1
