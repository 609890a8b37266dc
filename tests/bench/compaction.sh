#!/bin/bash
# Compacts one partition of BENCH_KEYS (10,000,000) keys that were each written twice, with the default key map. Prints the time and
# the host's peak resident memory, and checks that exactly the last value of each key is left. Needs curl,
# 1.3 GB of disk and `./dev build release compaction_load`.
#
# One host writes the log without compacting it. A second one compacts it, so that its figures cover nothing else.
set -eu
# shellcheck source=servers.sh
. "$(dirname "$0")/servers.sh"
keys=${BENCH_KEYS:-10000000}

cleaner() { metric muster "muster_log_cleaner_$1 "; }
is_compacted() {
  [ "$(cleaner failures_total)" = 0 ] || fail "the compaction failed"
  awk -v removed="$(cleaner removed_records_total)" -v keys="$keys" 'BEGIN { exit removed < keys }'
}
disk_mb() { du -sm "$work/data/embedded/log/segments" | cut -f1; }

start_muster --set log.cleanup.policy=compact --set log.cleaner.enable=false
"$build/bin/compaction_load" fill "$own" "$keys"
stop_muster
before=$(disk_mb)

restart_muster --set log.cleanup.policy=compact --set log.roll.ms=1 --set log.cleaner.backoff.ms=100
wait_pause=0.5 wait_for 3600 "the compaction" is_compacted
echo "compacted $keys keys in $(cleaner passes_total) passes and $(printf %.1f "$(cleaner seconds_total)") s, from $before to $(disk_mb) MB"
awk -v ticks="$(getconf CLK_TCK)" '{printf "host CPU: %.1f s\n", ($14 + $15) / ticks}' "/proc/$muster/stat"
awk '/VmHWM/ {printf "peak resident memory: %d MB\n", $2 / 1024}' "/proc/$muster/status"
"$build/bin/compaction_load" check "$own" "$keys"
echo "each key has exactly its last value"
