#!/bin/bash
# Runs StreamsMigration.java against a Muster of its own: run.sh BUILD embedded|gateway
# If it fails, or with KEEP=1, Muster's data and the logs stay in a folder that it names.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
upstream=()
case ${2:-} in
  embedded)
    # shellcheck source=tests/peers/kafka/ports.sh
    . "$here/../../peers/kafka/ports.sh"
    reserve_ports ;;
  gateway) exec env -u KAFKA_UPSTREAM "$here/../gateway/with-kafka.sh" 4.4.0 1 "$here/run.sh" "$1" --beside-kafka ;;
  --beside-kafka) upstream=(--upstream "$KAFKA_UPSTREAM") ;;
  *) echo "usage: run.sh BUILD embedded|gateway" >&2; exit 2 ;;
esac

# shellcheck source=tests/system/gateway/faults/work_folder.sh
. "$here/../gateway/faults/work_folder.sh"
status=0
# Muster takes ports that a cluster leaves unused in the reserved block.
KIT_TIMEOUT=900 KIT_LOG=$work/clients.log "$here/../../clients/run-java.sh" "$here:$here/../gateway/faults" \
  kit.StreamsMigration $((KAFKA_BASE + 24)) "$work" "$1/bin/muster" serve "${upstream[@]}" || status=$?
if [[ $status =~ ^(0|77)$ && -z ${KEEP:-} ]]; then
  rm -rf "$work"
else
  show_muster_warnings
  echo "The logs are in $work"
fi
exit $status
