#!/bin/bash
# Streams groups within Muster: a heartbeat that makes a group of 10,000 members and 100,000 tasks compute a new target, and how
# long 1,000 groups of 100 members take to load (BENCH_LOADED_GROUPS). Prints figures, asserts nothing. Kafka is not asked: its own assignor is timed by
# assignors/compare.py.
set -eu
. "$(dirname "$0")/servers.sh"
members=${BENCH_TARGET_MEMBERS:-10000} tasks=${BENCH_TARGET_TASKS:-100000} groups=${BENCH_LOADED_GROUPS:-1000}

for kind in stateless stateful; do
  start_muster --set log.storage=memory
  echo "muster $kind $("$build/bin/target_load" 127.0.0.1 "$own" "$muster" "$members" "$tasks" $kind)"
  stop_muster
done

# Until /readyz says that every shard serves.
start_muster --set store.sync=os
fillers=()
for _ in 1 2 3 4; do
  "$build/bin/heartbeat_load" streams 127.0.0.1 "$own" "$muster" 10 $((groups * 25)) $((groups / 4)) 1 0 0 >"$work/filled" &
  fillers+=($!)
done
wait "${fillers[@]}"
stop_muster
echo "$groups streams groups of 100 members: $(du -sh "$work/data" | cut -f1) in the data folder"
for _ in 1 2 3; do
  began=$(date +%s%N)
  wait_pause=0.01 restart_muster
  wait_pause=0.01 wait_for 600 "the groups to load" is_ready muster
  echo "muster serves all of them $((($(date +%s%N) - began) / 1000000)) ms after its start, $(resident "$muster")"
  stop_muster
done
