#!/bin/bash
# workloads.sh [WORKLOAD]... [OPTION]...: how long records wait under `uniform` and `lag-aware` in the named workloads of
# `muster simulate` and in those of workloads/situations, in the simulation and with real librdkafka and Java members.
# Exits with 1 if a target is missed. See --help. If BENCH_PORT is set, the host takes that port and the next.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/clients/python.sh
. "$here/../clients/python.sh"
exec "$python" -m bench.workloads.main "$@"
