#!/bin/bash
# Checks that tests/ctest.sh fails on a skipped test with CI=true, and only then.
set -eu
runner=$(cd "$(dirname "$0")/.." && pwd)/ctest.sh
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
cd "$tree"
cat >CTestTestfile.cmake <<'T'
add_test(passes true)
add_test(lacks_a_tool sh -c "exit 77")
set_tests_properties(lacks_a_tool PROPERTIES SKIP_RETURN_CODE 77)
T
CI='' "$runner"
CI=true "$runner" -R passes
if CI=true "$runner" >output; then exit 1; fi
grep -x '  lacks_a_tool' output
