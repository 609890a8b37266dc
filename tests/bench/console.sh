#!/bin/bash
# console.sh [groups] [members]: how long the console's views take, and what an open console and a scrape each second
# do to heartbeats. The goals are 1 s for a view, and less than 1.2 times the p99 without them.
#   groups   BENCH_GROUPS (100000) groups with a member and offsets, beside 1,000 members that heartbeat
#   members  one group of BENCH_GROUP_MEMBERS (10000) members that heartbeat, with as many partitions
# Prints figures and ratios, and fails only if a request does. Needs Python 3, Chromium and `./dev build release console_load`.
# Each of BENCH_ROUNDS (3) rounds measures BENCH_ROUND_SECONDS (6) without observers, and as long with them.
set -eu
# shellcheck source=/dev/null
. "$(dirname "$0")/servers.sh"
[ $# -gt 0 ] || set -- groups members

for part; do
  case $part in
    groups) sizes=("${BENCH_GROUPS:-100000}" 1000 10) ;;
    members) sizes=(0 "${BENCH_GROUP_MEMBERS:-10000}" 1) ;;
    *) echo "console.sh: the parts are groups and members, not '$part'" >&2; exit 2 ;;
  esac
  # Members do not heartbeat between the rounds.
  start_muster --set store.sync=os --set group.consumer.session.timeout.ms=3600000 \
    --set group.consumer.max.session.timeout.ms=3600000
  "${here:?}/../support/python.sh" "$here/console/measure.py" "$part" "${work:?}/muster.log" "${muster:?}" \
    "${build:?}/bin/console_load" "${own:?}" "$muster" "${sizes[@]}"
  echo "muster resident: $(resident "$muster")"
  stop_muster
done
