#!/bin/bash
# Runs a Python file that uses workers.py: run.sh BUILD FILE [ARG...]
set -euo pipefail
tests=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=tests/clients/jvm.sh
. "$tests/clients/jvm.sh"
why=$(missing_java)
command -v go >/dev/null || why="no go"
[ -z "$why" ] || exec "$tests/skip.sh" "$why"
# shellcheck source=tests/clients/python.sh
. "$tests/clients/python.sh"
MUSTER_BUILD=$1 JVM_FLAGS=${jvm_flags[*]} exec "$python" "${@:2}"
