#!/bin/bash
# documented.sh HEADING...: runs the commands under these headings of docs/authorization.md against
# the cluster of with-kafka.sh. HEADING is the end of a heading's text.
set -euo pipefail
root=$(cd "$(dirname "$0")/../../../.." && pwd)

# shellcheck disable=SC2317,SC2329  # The manual's commands call it.
kafka-acls.sh() { "$root/tests/peers/kafka/kafka.sh" java org.apache.kafka.tools.AclCommand "$@"; }

for heading in "The gateway's service principal" "$@"; do
  commands=$(awk -v heading="$heading" '
    /^```/ { fenced = !fenced; next }
    /^#/ && !fenced { wanted = substr($0, length($0) - length(heading) + 1) == heading }
    fenced && wanted' "$root/docs/authorization.md")
  [ -n "$commands" ] || { echo "docs/authorization.md has no commands under '$heading'" >&2; exit 1; }
  eval "${commands//kafka1:9092 --command-config admin.properties/$KAFKA_UPSTREAM}" >/dev/null
done
