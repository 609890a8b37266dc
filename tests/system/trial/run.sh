#!/bin/bash
# Runs the trial, which README.md describes: run.sh BUILD SEEDS [--jobs N] [--groups NAME,...]
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
# shellcheck source=tests/clients/jvm.sh
. "$here/../../clients/jvm.sh"
why=$(missing_java)
for program in go node npm; do
  command -v $program >/dev/null || why="no $program"
done
[ -z "$why" ] || exec "$here/../../skip.sh" "$why"
# shellcheck source=tests/clients/python.sh
. "$here/../../clients/python.sh"
MUSTER_BUILD=$1 JVM_FLAGS=${jvm_flags[*]} exec "$python" -m system.trial.main "${@:2}"
