#!/bin/bash
# A gateway refuses another gateway as its upstream: loops.sh BUILD BROKER-ADDRESS
set -euo pipefail
build=$1
if [ $# = 2 ]; then
  exec "$(dirname "$0")/../../../with-muster.sh" --build "$build" --upstream "$2" "$0" "$build" "$2" '{}'
fi
gateway=$3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

for command in serve check; do
  status=0
  timeout 30 "$build/bin/muster" "$command" --upstream "$gateway" --data-dir "$work/data" \
    --set listener.bind=127.0.0.1:0 --set admin.bind=127.0.0.1:0 >"$work/out" 2>&1 || status=$?
  if [ "$status" = 0 ] || [ "$status" = 124 ] || ! grep -q "another Muster gateway" "$work/out"; then
    cat "$work/out"
    echo "FAIL: muster $command ended with $status, and should have refused the gateway"
    exit 1
  fi
done
