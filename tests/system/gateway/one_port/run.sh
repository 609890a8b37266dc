#!/bin/bash
# Runs one_port_test.py with the names of the file `hosts` in place of DNS: run.sh BUILD UPSTREAM [TEST...]
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
PATH=$PATH:/usr/sbin:/sbin
command -v haproxy >/dev/null || exec "$here/../../../skip.sh" "no HAProxy"
[[ $(ldconfig -p) == *libnss_wrapper.so* ]] || exec "$here/../../../skip.sh" "no libnss-wrapper"
# shellcheck source=tests/clients/python.sh
. "$here/../../../clients/python.sh"
MUSTER_BUILD=$1 KAFKA_UPSTREAM=$2 LD_PRELOAD=libnss_wrapper.so NSS_WRAPPER_HOSTS=$here/hosts \
  exec "$python" "$here/one_port_test.py" -v "${@:3}"
