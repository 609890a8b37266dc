#!/bin/bash
# check.sh CLASS... | check.sh tools: runs the tests that expected.tsv lists for these classes once, in one JVM, against fresh
# Musters. verdict.awk decides whether the run passed. The results of a failed run are kept. Environment: as launch.sh.
set -u
here=$(cd "$(dirname "$0")" && pwd)
build=${MUSTER_BUILD:-$here/../../build/release}
[ $# -gt 0 ] || { echo "usage: check.sh CLASS... | check.sh tools" >&2; exit 2; }
[ -x "$build/bin/muster" ] || { echo "check.sh: $build/bin/muster is not built" >&2; exit 2; }
out=$(mktemp -d)
export OUT=$out
touch "$out/results.tsv" "$out/failures.txt"

fail() {
  head -c 20000 "$out/failures.txt"
  echo "FAIL $1; results and server logs are in $out"
  exit 1
}

# The tests to run: class, test, and `required` or `race`.
awk -F'\t' -v OFS='\t' -v classes=" $* " -v updates="${TOPOLOGY_UPDATES:-kip}" '
  !index(classes, " " $1 " ") { next }
  FNR == NR { kind[$1, $2] = $3; if ($3 == "race") print $1, $2, "race"; next }
  kind[$1, $2] == updates { print "known difference, not run in this mode: " $1 "." $2 >"/dev/stderr"; next }
  { print $1, $2, "required" }' "$here/known-differences.tsv" "$here/expected.tsv" >"$out/plan.tsv"

methods_of() {
  awk -F'\t' -v class="$1" '$1 == class { sub(/[ (].*/, "", $2); if (!seen[$2]++) print $2 }' "$out/plan.tsv"
}

if [ "$*" = tools ]; then
  mapfile -t names < <(methods_of tools)
  "$here/../with-muster.sh" --build "$build" "$here/conform.sh" tools {} "${names[@]}" | tee "$out/output"
  status=${PIPESTATUS[0]} highest_status=0
  sed -n -E 's/^(PASS|FAIL) ([^ ]+)( rc=.*)?$/\1\ttools\t\2\t0\t\3/p' "$out/output" >"$out/results.tsv"
  while IFS=$'\t' read -r word _ name _; do
    [ "$word" != FAIL ] || tail -n 20 "$out/$name.log" >>"$out/failures.txt"
  done <"$out/results.tsv"
else
  patterns=()
  for class in "$@"; do
    methods=$(methods_of "$class" | paste -sd'|')
    [ -n "$methods" ] || fail "expected.tsv lists no test of $class"
    patterns+=("$class#$methods")
  done
  "$here/conform.sh" tests "launch:$here/launch.sh" "${patterns[@]}" | tee "$out/output"
  # Status 1 means that some test failed, which may be a known difference.
  status=${PIPESTATUS[0]} highest_status=1
fi
[ "$status" != 77 ] || { rm -rf "$out"; exit 77; }
grep -qE '^[0-9]+ passed, ' "$out/output" || fail "the run did not finish (status $status)"
awk -f "$here/verdict.awk" "$out/plan.tsv" "$out/results.tsv" || fail "$*"
[ "$status" -le "$highest_status" ] || fail "the run exited with $status"
! grep -rE --include=server.log 'runtime error: |Sanitizer: ' "$out" || fail "a server log has a sanitizer report"
rm -rf "$out"
