#!/bin/bash
# Compares the pauses of groups when a broker fails: pauses.sh BUILD [frozen|killed|restarted...]
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 1 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
# shellcheck source=tests/clients/jvm.sh
. "$here/../../../clients/jvm.sh"
why=$(missing_java)
[ -z "$why" ] || exec "$here/../../../skip.sh" "$why"
# shellcheck source=tests/clients/python.sh
. "$here/../../../clients/python.sh"
# shellcheck source=tests/peers/kafka/ports.sh
. "$here/../../../peers/kafka/ports.sh"
reserve_ports
MUSTER_BUILD=$1 exec "$python" -m system.gateway.faults.pauses "$KAFKA_BASE" "${@:2}"
