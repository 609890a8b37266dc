#!/bin/bash
# swaps.sh [OPTION]...: whether `muster group rebalance --watch` takes back six harmful or needless swaps, and keeps ten good ones,
# with real librdkafka members (up to 14 minutes). Exits with 1 if a target is missed. See --help.
# If BENCH_PORT is set, the hosts take four ports from it on. BENCH_RELEASE can name 0.4.0's `muster`.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/clients/python.sh
. "$here/../clients/python.sh"
exec "$python" -m bench.workloads.swaps "$@"
