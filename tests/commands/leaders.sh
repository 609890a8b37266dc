#!/bin/bash
# leaders.sh MUSTER BOOTSTRAP
# Checks that `topic describe` shows the offsets of partitions that three different brokers lead.
set -euo pipefail
muster=$1 boot=$2
# shellcheck source=tests/support/host.sh
. "$(dirname "$0")/../support/host.sh"
name=leaders-$RANDOM$RANDOM
"$muster" topic create "$name" --partitions 3 --server "$boot"
trap '"$muster" topic delete "$name" --server "$boot"' EXIT

shows_three_leaders() {
  local description
  description=$("$muster" topic describe "$name" --server "$boot" 2>&1) || true
  echo "$description"
  [ "$(awk 'NF == 6 && $5 == "0" && $6 == "0" { print $2 }' <<<"$description" | sort -u | wc -l)" = 3 ]
}
# Brokers learn of a new topic shortly after its creation has returned.
wait_pause=0.5 wait_for 15 "offsets from three leaders" shows_three_leaders
