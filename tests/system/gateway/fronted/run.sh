#!/bin/bash
# Runs fronted_test.py with the names of ../one_port/hosts in place of DNS: run.sh BUILD KAFKA-VERSION [TEST...]
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
PATH=$PATH:/usr/sbin:/sbin
# shellcheck source=tests/clients/jvm.sh
. "$here/../../../clients/jvm.sh"
why=$(missing_java)
command -v haproxy >/dev/null || why="no HAProxy"
[[ $(ldconfig -p) == *libnss_wrapper.so* ]] || why="no libnss-wrapper"
[ -z "$why" ] || exec "$here/../../../skip.sh" "$why"
# shellcheck source=tests/clients/python.sh
. "$here/../../../clients/python.sh"
MUSTER_BUILD=$1 KAFKA_VERSION=$2 LD_PRELOAD=libnss_wrapper.so NSS_WRAPPER_HOSTS=$here/../one_port/hosts \
  exec "$python" "$here/fronted_test.py" -v "${@:3}"
