#!/bin/bash
# Runs ctest with the given arguments. With CI=true, a skipped or disabled test fails the run.
# runner/schedule.cmake gives each test its share of a core in sixths, rounded up. So a core has seven jobs.
set -eu
# A wrapper such as pyenv's takes ten times as long to start as the interpreter.
python=$(python3 -c 'import sys; print(sys.executable)' 2>/dev/null) && [ "$python" != "$(command -v python3)" ] && PATH=${python%/*}:$PATH
# For the projects that tests build, most of them in a temporary folder.
if command -v ccache >/dev/null; then
  export CMAKE_{C,CXX}_COMPILER_LAUNCHER=ccache CCACHE_BASEDIR=${TMPDIR:-/tmp}
fi
report=$(mktemp)
trap 'rm -f "$report"' EXIT
ctest -j $((7 * ${DEV_JOBS:-$(nproc)})) --output-on-failure --no-tests=error "$@" --output-junit "$report"
[ "${CI:-}" = true ] || exit 0
skipped=$(sed -En 's/.*<testcase name="([^"]*)".* status="(notrun|disabled)".*/  \1/p' "$report")
[ -z "$skipped" ] || { printf 'FAILED: with CI=true every test must run, but these did not:\n%s\n' "$skipped"; exit 1; }
