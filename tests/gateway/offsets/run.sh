#!/bin/bash
# Runs offsets_test.py with the client kit's Python: run.sh BUILD UPSTREAM [TEST...]
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
python3 -c 'import ensurepip, venv' 2>/dev/null || exec "$here/../../skip.sh" "no Python 3 with venv and pip"
clients=${MUSTER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/muster}/clients
mkdir -p "$clients"
(
  flock 8
  [ -x "$clients/py/bin/python" ] || python3 -m venv "$clients/py"
  "$clients/py/bin/pip" install -q --disable-pip-version-check -r "$here/../../clients/py/requirements.txt"
) 8>"$clients/py.lock"
MUSTER_BUILD=$1 KAFKA_UPSTREAM=$2 exec "$clients/py/bin/python" -B "$here/offsets_test.py" -v "${@:3}"
