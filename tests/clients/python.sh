# shellcheck shell=bash
# Source this file to set $python to the client kit's Python, which is installed on first use.
# The test is skipped if that cannot be done on this machine.
kit=$(dirname "${BASH_SOURCE[0]}")
# shellcheck source=tests/support/python.sh
. "$kit/../support/python.sh"
python3 -c 'import ensurepip, venv' 2>/dev/null || exec "$kit/../skip.sh" "no Python 3 with venv and pip"
clients=${MUSTER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/muster}/clients
python=$clients/py/bin/python
mkdir -p "$clients"
(
  flock 8
  [ -x "$python" ] || python3 -m venv "$clients/py"
  "$clients/py/bin/pip" install -q --disable-pip-version-check -r "$kit/py/requirements.txt"
) 8>"$clients/py.lock"
