#!/bin/bash
# Installs sarama 1.38 and kafka-python 2.0.2 and runs a command: with-old-clients.sh COMMAND ARG...
# The command finds the program `sarama` and the virtual environment `python` in $OLD_CLIENTS.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
command -v go >/dev/null || exec "$here/../../../skip.sh" "no Go"
# kafka-python 2.0.2 cannot be imported in Python 3.12.
old_python=''
for python in python3.11 /usr/bin/python3.11 "${PYENV_ROOT:-$HOME/.pyenv}"/versions/3.11*/bin/python3; do
  if "$python" -c 'import ensurepip, venv' 2>/dev/null; then old_python=$python && break; fi
done
[ -n "$old_python" ] || exec "$here/../../../skip.sh" "no Python 3.11 with venv and pip"
export OLD_CLIENTS=${MUSTER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/muster}/clients/old
mkdir -p "$OLD_CLIENTS"
(
  flock 8
  go build -C "$here/sarama" -buildvcs=false -o "$OLD_CLIENTS/sarama" .
  [ -x "$OLD_CLIENTS/python/bin/python" ] || "$old_python" -m venv "$OLD_CLIENTS/python"
  "$OLD_CLIENTS/python/bin/pip" install -q --disable-pip-version-check kafka-python==2.0.2
) 8>"$OLD_CLIENTS.lock"
exec "$@"
