#!/bin/bash
# Runs ctest with the given arguments. With CI=true, a skipped or disabled test fails the run.
set -eu
report=$(mktemp)
trap 'rm -f "$report"' EXIT
ctest --output-on-failure --no-tests=error "$@" --output-junit "$report"
[ "${CI:-}" = true ] || exit 0
skipped=$(sed -En 's/.*<testcase name="([^"]*)".* status="(notrun|disabled)".*/  \1/p' "$report")
[ -z "$skipped" ] || { printf 'FAILED: with CI=true every test must run, but these did not:\n%s\n' "$skipped"; exit 1; }
