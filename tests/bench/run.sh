#!/bin/bash
# Muster beside Apache Kafka 4.4.0 in one run: heartbeats, hand-over, the log,
# start and memory, share consumers, the assignors `uniform`, `spread` and `sticky`, and what loading and assigning take within Muster.
# Prints figures and ratios, asserts nothing. Needs Java 25 and Maven. BENCH_SECONDS (10) measured, after a warm-up that lets the JVM
# compile (BENCH_WARM, 20). BENCH_HEARTBEATS_ONLY=1: only those; BENCH_PROTOCOLS ("consumer share streams"): of which groups.
set -eu
. "$(dirname "$0")/servers.sh"

"$here/heartbeats.sh"
[ -z "${BENCH_HEARTBEATS_ONLY:-}" ] || exit 0

"$here/handover.sh"
"$here/log.sh"
"$here/syncs.sh"
"$here/transactions.sh"
"$here/compaction.sh"
"$here/footprint.sh"
"$here/groups.sh"
"$here/allocator.sh"
"$here/share.sh"
"$here/key-order.sh"
"$here/pooled.sh"
"$here/growth.sh" items
"$here/growth.sh"
"$here/churn.sh"
"$here/lag.sh"
"$here/autoscale.sh"
"$here/console.sh"
"$here/steering.sh"
"$here/gateway.sh"
"$here/gateway.sh" tls
"$here/gateway.sh" groups
"$here/fronted.sh"
"$here/moves.sh"
"$here/reactions.sh"
"$here/cluster.sh"
"$here/pauses.sh"

python3 "$here/assignors/compare.py" "$build/bin/assignors_bench" --filter '(uniform|spread).*homogeneous.*members 10000 --topics 1000'
python3 "$here/assignors/compare.py" "$build/bin/task_assignors_bench" --filter 'sticky'
"$build/bin/assignors_bench" --benchmark_filter=policy
"$build/bin/isolation_bench"
"$here/bridges.sh"
"$here/reload.sh"
"$here/streams.sh"
"$here/streams-rollout.sh"
