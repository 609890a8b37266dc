#!/bin/bash
# churn.sh [GROUPS] [embedded|gateway]...: 100,000 or so many groups of all types come and go. It fails unless the
# metric series return to their first number and the allocated memory grows by under 2 MB in the second half.
set -eu
tests=$(cd "$(dirname "$0")/.." && pwd)
exec "$tests/support/python.sh" "$tests/bench/churn/main.py" "$@"
