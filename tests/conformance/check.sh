#!/bin/bash
# check.sh CLASS [soak]: runs what expected.tsv has of one class against fresh Musters (launch.sh), or of the lines of tools.sh
# against one (class `tools`): the rows without a mark, or those marked soak. Fails where one does not pass. What racy.tsv names is tried
# eight times before that counts. Environment: as launch.sh.
set -u
here=$(cd "$(dirname "$0")" && pwd)
class=$1
mark=${2:-}
build=${MUSTER_BUILD:-$here/../../build/release}
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
[ -x "$build/bin/muster" ] || { echo "check.sh: muster is not built" >&2; exit 2; }
names=$(awk -F'\t' -v class="$class" -v mark="$mark" '$1 == class && $3 == mark { sub(/[ (].*/, "", $2); if (!seen[$2]++) print $2 }' "$here/expected.tsv")
if [ "$class" = tools ]; then
  OUT=$out "$here/../with-muster.sh" --build "$build" "$here/conform.sh" tools {} $names | tee "$out/lines"
  status=${PIPESTATUS[0]}
  sed -n -E 's/^(PASS|FAIL) ([^ ]+)(.*)/\1\ttools\t\2\t0\t\3/p' "$out/lines" >"$out/results.tsv"
  : >"$out/failures.txt"
  while IFS=$'\t' read -r word _ name _; do
    [ "$word" != FAIL ] || tail -n 20 "$out/$name.log" >>"$out/failures.txt"
  done <"$out/results.tsv"
else
  # Soak tests may wait for a session of 45 s to end.
  [ "$mark" = soak ] && limit="120 s" || limit="60 s"
  # conform OUT NAME...
  conform() {
    local into=$1
    shift
    OUT=$into TEST_TIMEOUT="${TEST_TIMEOUT:-$limit}" \
      "$here/conform.sh" tests "launch:$here/launch.sh" "$class#$(IFS='|'; echo "$*")"
  }
  conform "$out" $names
  status=$?
  for _ in {2..8}; do
    again=$(awk -F'\t' -v class="$class" '
      FNR == NR { if ($1 == class) racy[$2] = 1; next }
      { name = $3; sub(/[ (].*/, "", name) }
      $1 == "FAIL" && $2 == class && name in racy { print name }' "$here/racy.tsv" "$out/results.tsv" 2>/dev/null | sort -u)
    [ -n "$again" ] || break
    echo "once more, as racy.tsv says:" $again
    rm -rf "$out/again"
    conform "$out/again" $again
    # A line of a later run takes the place of the earlier one's.
    awk -F'\t' 'FNR == NR { later[$2 FS $3] = $0; next } ($2 FS $3) in later { print later[$2 FS $3]; next } 1' \
      "$out/again/results.tsv" "$out/results.tsv" >"$out/merged.tsv" && mv "$out/merged.tsv" "$out/results.tsv"
  done
fi
[ $status != 77 ] || exit 77
[ -s "$out/results.tsv" ] || { echo "check.sh: the run gave no results (status $status)" >&2; exit 1; }
awk -F'\t' -v class="$class" -v mark="$mark" '
  FNR == NR { if ($1 == class) { known[$2] = 1; if ($3 == mark) want[$2] = 1 } next }
  $2 == class { seen[$3] = $1; why[$3] = $5; if ($1 == "PASS" && !($3 in known)) print "passes too, expected.tsv does not have it: " $3 }
  END {
    for (t in want) {
      ++total
      if (seen[t] == "PASS") { ++good; continue }
      print "expected to pass: " t " -- " (t in seen ? seen[t] " " why[t] : "did not run")
    }
    print class ": " good + 0 " of " total + 0 " expected tests pass"
    exit !(total > 0 && good == total)
  }' "$here/expected.tsv" "$out/results.tsv"
status=$?
[ $status = 0 ] || { echo "--- failures"; head -c 20000 "$out/failures.txt"; }
exit $status
