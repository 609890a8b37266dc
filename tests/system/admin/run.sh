#!/bin/bash
# run.sh BUILD SCRIPT [ARGUMENT]...: runs a Python script that uses admin_host.py against the Muster in BUILD.
# The packages of requirements.txt are installed on first use.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^# *//p' "$0" >&2; exit 2; }
MUSTER_BUILD=$(cd "$1" && pwd)
export MUSTER_BUILD
exec "$here/../../support/venv.sh" admin-python "$here/requirements.txt" "${@:2}"
