#!/bin/bash
# growth.sh [WORLD]... [OPTION]...: what each command, admin route and admin request costs at two sizes a factor of ten apart, with many
# groups and with one large group of each type. Exits with 1 if a target is missed. See --help.
# growth.sh items [WORKLOAD]...: server CPU per item of clients' requests at BENCH_GROWTH_SIZE items (1000, which is also the most) and at
# ten times as many. The goal is a ratio of at most 3. Each workload gets a new server. It prints figures and asserts nothing.
set -eu
[ "${1:-}" = items ] || exec "$(dirname "$0")/../support/python.sh" -m bench.growth.main "$@"
shift
# shellcheck source=/dev/null
. "$(dirname "$0")/servers.sh"
size=${BENCH_GROWTH_SIZE:-1000}
[ $# -gt 0 ] || set -- topics topologies groups members offsets

printf '%-48s %9d %9d %6s\n' 'server CPU per item in us, at size' "$size" $((size * 10)) ratio
for workload; do
  start_muster --set store.sync=os --set group.streams.initial.rebalance.delay.ms=0
  "${build:?}/bin/growth_load" 127.0.0.1 "${own:?}" "${muster:?}" "$workload" "$size"
  stop_muster
done
