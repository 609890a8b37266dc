#!/bin/bash
# steering.sh: the host's CPU while the lag in seconds is scraped each second. The goal is under 10% of a core.
# Prints figures, and asserts nothing. BENCH_GROUPS is 10000.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
exec "$here/../system/admin/run.sh" "${MUSTER_BUILD:-$here/../../build/release}" "$here/steering/measure.py"
