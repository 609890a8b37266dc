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

# serve OPTION...: starts a host on the data that is there.
serve() {
  muster_command "$work/data" 0
  for option in log.cleanup.policy=compact "$@"; do command+=(--set "$option"); done
  launch "$work/muster.log" "${command[@]}"
  muster=$!
  until own=$(grep -oP '^listening on .*:\K[0-9]+$' "$work/muster.log") && grep -q '^admin on' "$work/muster.log"; do
    kill -0 "$muster" || { cat "$work/muster.log" >&2; exit 1; }
    sleep 0.1
  done
}
metric() { curl -sf "http://$admin/metrics" | awk -v name="muster_log_cleaner_$1" '$1 == name {printf "%.*f\n", name ~ /seconds/, $2}'; }
disk_mb() { du -sm "$work/data/embedded/log/segments" | cut -f1; }

serve log.cleaner.enable=false
"$build/bin/compaction_load" fill "$own" "$keys"
stop_muster
before=$(disk_mb)

serve log.roll.ms=1 log.cleaner.backoff.ms=100
admin=$(sed -n 's/^admin on //p' "$work/muster.log")
until [ "$(metric removed_records_total)" -ge "$keys" ]; do
  [ "$(metric failures_total)" = 0 ] || { cat "$work/muster.log" >&2; exit 1; }
  sleep 0.5
done
echo "compacted $keys keys in $(metric passes_total) passes and $(metric seconds_total) s, from $before to $(disk_mb) MB"
awk -v ticks="$(getconf CLK_TCK)" '{printf "host CPU: %.1f s\n", ($14 + $15) / ticks}' "/proc/$muster/stat"
awk '/VmHWM/ {printf "peak resident memory: %d MB\n", $2 / 1024}' "/proc/$muster/status"
"$build/bin/compaction_load" check "$own" "$keys"
echo "each key has exactly its last value"
