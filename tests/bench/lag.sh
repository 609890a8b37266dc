#!/bin/bash
# Compares the lag of `uniform` and `lag-aware` under a skewed load for BENCH_LAG_SECONDS (150), with
# default settings. Needs Python 3 with venv. Prints figures and asserts nothing.
set -eu
# shellcheck source=/dev/null
. "$(dirname "$0")/servers.sh"
# shellcheck source=/dev/null
. "$(dirname "$0")/../support/python.sh"
python3 -m venv "${work:?}/python"
"$work/python/bin/pip" install --quiet --disable-pip-version-check -r "${here:?}/../clients/py/requirements.txt"
start_muster --set group.consumer.assignors=uniform,lag-aware
"$work/python/bin/python" "$here/assignors/lag.py" "127.0.0.1:${own:?}" "${BENCH_LAG_SECONDS:-150}"
"${build:?}/bin/muster" group history lag-aware --server "127.0.0.1:$own"
