#!/bin/bash
# venv.sh NAME REQUIREMENTS ARGUMENT...: runs the Python of a cached environment, into which it first installs the requirements.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
python3 -c 'import ensurepip, venv' 2>/dev/null || exec "$here/../skip.sh" "no Python 3 with venv and pip"
venv=${MUSTER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/muster}/$1
stamp=$venv/installed-$(cat "$2" "$here/../clients/py/requirements.txt" | sha256sum | cut -c1-16)
mkdir -p "$venv"
(
  flock 8
  [ ! -e "$stamp" ] || exit 0
  [ -x "$venv/bin/pip" ] || python3 -m venv "$venv"
  rm -f "$venv"/installed-*
  "$venv/bin/pip" install -q --disable-pip-version-check -r "$2"
  touch "$stamp"
) 8>"$venv.lock"
# shellcheck source=tests/support/python.sh
. "$here/python.sh"
exec "$venv/bin/python" "${@:3}"
