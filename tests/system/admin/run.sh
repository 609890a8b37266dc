#!/bin/bash
# run.sh BUILD SCRIPT [ARGUMENT]...: runs a Python script that uses admin_host.py against the Muster in BUILD.
# The packages of requirements.txt are installed on first use.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^# *//p' "$0" >&2; exit 2; }
python3 -c 'import ensurepip, venv' 2>/dev/null || exec "$here/../../skip.sh" "no Python 3 with venv and pip"
venv=${MUSTER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/muster}/admin-python
stamp=$venv/installed-$(cat "$here/requirements.txt" "$here/../../clients/py/requirements.txt" | sha256sum | cut -c1-16)
mkdir -p "$venv"
(
  flock 8
  [ ! -e "$stamp" ] || exit 0
  [ -x "$venv/bin/pip" ] || python3 -m venv "$venv"
  rm -f "$venv"/installed-*
  "$venv/bin/pip" install -q --disable-pip-version-check -r "$here/requirements.txt"
  touch "$stamp"
) 8>"$venv.lock"
MUSTER_BUILD=$(cd "$1" && pwd)
export MUSTER_BUILD
# shellcheck source=tests/support/python.sh
. "$here/../../support/python.sh"
exec "$venv/bin/python" "${@:2}"
