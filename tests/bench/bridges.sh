#!/bin/bash
# bridges.sh [LANGUAGE]...: what a warm Python or Java assignor adds to a run, beside `uniform` in an isolated child.
# Each is a new project, which starts from `uniform`. Prints figures, and asserts nothing.
# BENCH_MEMBERS is 1000, with ten partitions for each, and BENCH_RUNS is 50.
tests=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=tests/system/authoring/common.sh
. "$tests/system/authoring/common.sh"
[ $# -gt 0 ] || set -- python java
as_user=() plugins=()
for language; do
  # shellcheck source=tests/system/bridges/python_project.sh
  . "$tests/system/bridges/${language}_project.sh"
  "${MUSTER_BUILD:-$checkout/build/release}/bin/muster" plugin new "in-$language" --lang "$language" >/dev/null
  build_project "in-$language" >&2
  plugins+=("in-$language=$work/$(plugin_of "in-$language")")
done
"$tests/support/python.sh" "$tests/bench/bridges.py" "$work" "${plugins[@]}"
