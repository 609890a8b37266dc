#!/bin/bash
# What asking the upstream for rights costs: probes, and heartbeat latency beside Kafka's own coordinator, in one run.
# Prints figures and ratios, and asserts nothing. BENCH_MEMBERS is 20, and BENCH_SECONDS is 40 for each workload.
set -eu
tests=$(cd "$(dirname "$0")/.." && pwd)
exec "$tests/system/gateway/with-kafka.sh" --secured 4.4.0 1 "$tests/support/python.sh" "$tests/bench/probes.py"
