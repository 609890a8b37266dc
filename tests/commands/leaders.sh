#!/bin/bash
# leaders.sh MUSTER BOOTSTRAP
# Checks that `topic describe` shows the offsets of partitions that three different brokers lead.
set -euo pipefail
muster=$1 boot=$2
name=leaders-$RANDOM$RANDOM
"$muster" topic create "$name" --partitions 3 --server "$boot"
trap '"$muster" topic delete "$name" --server "$boot"' EXIT

# Brokers learn of a new topic shortly after its creation has returned.
for _ in $(seq 50); do
  description=$("$muster" topic describe "$name" --server "$boot" 2>&1) || true
  leaders=$(awk 'NF == 6 && $5 == "0" && $6 == "0" { print $2 }' <<<"$description" | sort -u | wc -l)
  [ "$leaders" != 3 ] || exit 0
  sleep 0.2
done
printf '%s\n' "$description" "FAIL got offsets from $leaders leaders, want 3"
exit 1
