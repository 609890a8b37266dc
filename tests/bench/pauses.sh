#!/bin/bash
# pauses.sh [CASE]...: for how long real clients pause when a link is cut, or a server is killed or hangs.
#   broker-cut, host-cut  a host loses its link to one broker, or to one other host
#   broker-resets         as broker-cut, but the link resets connections
#   kill, hang            a host gets SIGKILL or SIGSTOP, and so does a broker under clients that use Kafka directly
#   leaves                members close while a host or a broker hangs; it runs only if it is named
# Prints the medians of BENCH_ROUNDS (3). It fails only if a round does not end as the tests of
# tests/system/cluster/faults demand, whose README.md says what it needs.
set -eu
tests=$(cd "$(dirname "$0")/.." && pwd)
exec "$tests/system/cluster/faults/run.sh" "${MUSTER_BUILD:-$tests/../build/release}" benchmark "$@"
