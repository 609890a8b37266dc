#!/bin/bash
# Runs one scenario in namespaces of its own: run.sh BUILD {SCENARIO [--seed N] [--faults KIND,...] | partial CASE...}
# The machine's network is not changed, and every process ends with this one. See README.md.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
PATH=$PATH:/usr/sbin:/sbin
# shellcheck source=tests/clients/jvm.sh
. "$here/../../../clients/jvm.sh"
why=$(missing_java)
for program in haproxy ip unshare nsenter openssl python3; do
  command -v $program >/dev/null || why="no $program"
done
[ -z "$why" ] || exec "$here/../../../skip.sh" "$why"

namespaces=(--net --pid --fork --kill-child --mount-proc)
if ! unshare "${namespaces[@]}" true 2>/dev/null; then
  namespaces+=(--user --map-root-user)
  why=$(unshare "${namespaces[@]}" true 2>&1) || {
    echo "FAIL cannot create network namespaces ($why); run the test as root or allow user namespaces"
    exit 1
  }
fi

# Nothing can be downloaded inside. A cache of its own keeps the brokers' data apart from that of other runs.
libs=$("$here/../../../peers/kafka/kafka.sh" libs)
if [[ $2 =~ ^(upgrade|rollback)$ ]] || [[ " ${*:2}" = *" mixed"* ]]; then
  RELEASED_MUSTER=${RELEASED_MUSTER:-$("$here/../../released/build.sh" 37e0082f)}
  export RELEASED_MUSTER
fi
has_idle_members=false
if [[ " ${*:2}" = *" planned-stop"* ]]; then
  has_idle_members=true
  for program in go node npm; do
    command -v $program >/dev/null || exec "$here/../../../skip.sh" "no $program"
  done
fi
if [[ $2 =~ ^(partial|benchmark)$ ]]; then
  # shellcheck source=tests/clients/python.sh
  . "$here/../../../clients/python.sh"
  main=("$python" -u "$here/$2.py") arguments=("${@:3}")
else
  main=("$here/../../../support/python.sh" -u "$here/scenarios.py") arguments=("${@:2}")
fi
work=$(mktemp -d)
export JVM_FLAGS=${jvm_flags[*]}
! $has_idle_members || "$python" "$here/idle_members.py" "$work/members" "$libs"
mkdir "$work/kafka" "$work/tmp"
ln -s "$libs" "$work/kafka/libs"
# The shell is the namespace's first process, which must collect the brokers that cluster.sh leaves behind.
# shellcheck disable=SC2016
if MUSTER_BUILD=$1 MUSTER_CACHE=$work TMPDIR=$work/tmp unshare "${namespaces[@]}" bash -c '"$@"; exit $?' init \
  "${main[@]}" "$work" "${arguments[@]}"; then
  [ -n "${KEEP:-}" ] || rm -rf "$work"
else
  rm -rf "$work"/kafka/cluster-*/*/data
  echo "FAIL: the history and the logs are in $work"
  exit 1
fi
