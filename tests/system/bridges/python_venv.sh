#!/bin/bash
# python_venv.sh MUSTER: pip installs the package from a Git URL, pytest runs a new project's test with it, and a
# script imports numpy from that virtual environment.
# shellcheck source=tests/system/authoring/common.sh
. "$(dirname "$0")/../authoring/common.sh"
python3 -c 'import ensurepip, venv' || exec "$checkout/tests/skip.sh" "no Python 3 with venv and pip"
PATH=$(dirname "$1"):$PATH
commit_checkout repository
muster plugin new mine --lang python --git repository --rev main >next
sed -n '/^  muster /!s/^  //p' next | bash -ex
cd mine
.venv/bin/pip install --quiet numpy==2.6.0 pytest==9.2.0
compgen -G '.venv/lib/*/site-packages/muster_assignor/py.typed' || fail "the package has no py.typed"

sed -i 's/^import logging$/&\nimport numpy/; s/len(members),/numpy.ones(len(members)).sum(),/' mine.py
.venv/bin/pytest --quiet
muster plugin check mine.py --interpreter .venv/bin/python
python3 -m venv --without-pip ../bare
! muster plugin check mine.py --interpreter ../bare/bin/python 2>error || fail "the check passes without numpy"
has_text error "No module named 'numpy'"
echo "PASS venv"
