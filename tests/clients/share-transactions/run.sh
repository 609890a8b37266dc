#!/bin/bash
# Runs isolation_test.py with the client kit's Python: run.sh HOST:PORT
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/clients/python.sh
. "$here/../python.sh"
exec "$python" "$here/isolation_test.py" "$1"
