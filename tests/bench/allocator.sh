#!/bin/bash
# Compares jemalloc with glibc's allocator in the same binary: resident memory at idle, and server CPU for
# classic joins and for offset commits. Each figure is the median of BENCH_ROUNDS (5) runs, in which the
# allocators alternate. Prints figures and ratios, and asserts nothing.
set -eu
# shellcheck source=/dev/null
. "$(dirname "$0")/servers.sh"
rounds=${BENCH_ROUNDS:-5}
if ! ldd "${build:?}/bin/muster" | grep -q libjemalloc; then
  echo "allocator.sh: this build does not use jemalloc, so there is nothing to compare"
  exit 0
fi

# measure ALLOCATOR: appends one value to the file of each figure.
measure() {
  local joins commits
  sleep 2
  resident "${muster:?}" | cut -d' ' -f1 >>"${work:?}/$1.idle_mb"
  joins=$("$build/bin/join_load" 127.0.0.1 "${own:?}" "$muster" 1000 1 5)
  figure "$joins" server_cpu_ms_per_group >>"$work/$1.cpu_ms_per_classic_group"
  commits=$("$build/bin/commit_load" 127.0.0.1 "$own" "$muster" 16 16 10 1000 100000)
  figure "$commits" server_cpu_us_per_commit >>"$work/$1.cpu_us_per_commit"
  stop_muster
}
median() { sort -g "$work/$1" | sed -n "$(((rounds + 1) / 2))p"; }

for ((round = 0; round < rounds; ++round)); do
  start_muster --set store.sync=os
  measure jemalloc
  # Preloaded libraries come before jemalloc, so they provide malloc and operator new.
  LD_PRELOAD='libc.so.6 libstdc++.so.6' start_muster --set store.sync=os
  measure glibc
done

printf '%-26s %9s %9s %6s\n' '' jemalloc glibc ratio
for name in idle_mb cpu_ms_per_classic_group cpu_us_per_commit; do
  awk -v name=$name -v a="$(median jemalloc.$name)" -v b="$(median glibc.$name)" \
    'BEGIN { printf "%-26s %9.1f %9.1f %6.2f\n", name, a, b, a / b }'
done
