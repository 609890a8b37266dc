#!/bin/bash
# kafka_export.sh BUILD VERSION: runs kafka_export_test.py on free ports.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
for tool in java mvn; do command -v "$tool" >/dev/null || exec "$here/../../../skip.sh" "no $tool"; done
# shellcheck source=tests/peers/kafka/ports.sh
. "$here/../../../peers/kafka/ports.sh"
reserve_ports
"$here/../run.sh" "$1" "$here/kafka_export_test.py" "$2" "$KAFKA_BASE"
