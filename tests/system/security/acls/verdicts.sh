#!/bin/bash
# Compares Muster's ACL evaluator with Kafka 4.4's StandardAuthorizer on random ACL sets.
#   verdicts.sh ACL_VERDICTS SEED COUNT   asks Kafka's classes
#   verdicts.sh ACL_VERDICTS recorded     uses the recorded sample
#   verdicts.sh record                    records the sample again
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
sample=$here/../../../vectors/acls/verdicts.txt.gz sample_sets=40

if [ "${2:-}" = recorded ]; then
  gzip -dc "$sample" | "$1" $sample_sets
  exit
fi
# shellcheck source=tests/clients/jvm.sh
. "$here/../../../clients/jvm.sh"
missing=$(missing_java)
[ -z "$missing" ] || exec "$here/../../../skip.sh" "$missing"
kafka() { "$here/../../../peers/kafka/kafka.sh" java "$here/Verdicts.java" "$@"; }

if [ "$1" = record ]; then
  kafka 0 $sample_sets | gzip -9n >"$sample"
else
  kafka "$2" "$3" | "$1" "$3"
fi
