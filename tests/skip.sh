#!/bin/bash
# skip.sh REASON: reports that a test cannot run on this machine. Exits with 77, ctest's SKIP_RETURN_CODE.
# With CI=true it exits with 1, because CI must run every test. Call it with exec, or pass its status on.
if [ "${CI:-}" = true ]; then
  echo "FAIL $* (tests may not be skipped with CI=true)"
  exit 1
fi
echo "SKIPPED $*"
exit 77
