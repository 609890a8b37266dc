#!/bin/bash
# Runs TEST_FILE, by default offsets_test.py, with the client kit's Python: run.sh BUILD UPSTREAM [TEST...]
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
# shellcheck source=tests/clients/python.sh
. "$here/../../../clients/python.sh"
MUSTER_BUILD=$1 KAFKA_UPSTREAM=$2 exec "$python" "$here/${TEST_FILE:-offsets_test.py}" -v "${@:3}"
