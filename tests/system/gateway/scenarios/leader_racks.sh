#!/bin/bash
# Runs leader_racks_test.py with the client kit's Python, under with-kafka.sh: leader_racks.sh BUILD
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/clients/python.sh
. "$here/../../../clients/python.sh"
MUSTER_BUILD=$1 exec "$python" "$here/leader_racks_test.py" -v
