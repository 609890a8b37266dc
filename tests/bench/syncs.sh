#!/bin/bash
# syncs.sh [kcat] [sharing] [bystander]: what the embedded broker's syncs cost, beside a host with syncing turned off. Needs kcat.
# It fails if kcat keeps under 70% of its rate, if eight clients on one partition need 0.5 syncs or more for each request,
# or if a bystander's heartbeats wait for a slow disk. BENCH_ROUNDS (5) is the number of kcat's runs, BENCH_SECONDS (5) the time of the others.
set -euo pipefail
tests=$(cd "$(dirname "$0")/.." && pwd)
exec "$tests/support/python.sh" "$tests/bench/syncs.py" "$@"
