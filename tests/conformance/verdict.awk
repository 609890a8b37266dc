# awk -f verdict.awk PLAN RESULTS: exits with 0 if every run of every required test passed, no class failed in its setup or
# teardown, and no server died. PLAN has the columns class, test, `required` or `race`. RESULTS is a results.tsv.
BEGIN { FS = "\t" }

FILENAME == ARGV[1] { plan[$1 "." $2] = $3; next }

{
  test = $2 "." $3
  ran[test] = 1
  kind = test in plan ? plan[test] : "unlisted"
  if ($1 != "PASS" && (kind == "required" || $3 == "<class>" || $5 ~ /server (exited|did not)/)) {
    print "failed: " test " -- " $1 " " $5
    failed[test] = 1
    ++failures
  } else if (kind == "race") {
    print "known difference, not counted: " test " -- " $1
  } else if (kind == "unlisted") {
    print "not in expected.tsv, not counted: " test " -- " $1
  }
}

END {
  for (test in plan) {
    if (plan[test] != "required") continue
    ++total
    if (!(test in ran)) print "did not run: " test
    else if (!(test in failed)) ++passed
  }
  print passed + 0 " of " total + 0 " expected tests passed"
  exit !(total > 0 && passed == total && !failures)
}
