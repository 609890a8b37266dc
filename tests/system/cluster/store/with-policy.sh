#!/bin/bash
# with-policy.sh ARG...: with-kafka.sh ARG..., on brokers that have NamedPolicy and refuse old timestamps.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
tests=$here/../../..
# shellcheck source=tests/clients/jvm.sh
. "$tests/clients/jvm.sh"
why=$(missing_java)
[ -z "$why" ] || exec "$tests/skip.sh" "$why"
KAFKA_CLASSES=$(mktemp -d)
export KAFKA_CLASSES
trap 'rm -rf "$KAFKA_CLASSES"' EXIT
javac "${jvm_flags[@]/#/-J}" -proc:none -cp "$("$tests/peers/kafka/kafka.sh" libs)/*" -d "$KAFKA_CLASSES" "$here/NamedPolicy.java"
"$tests/system/gateway/with-kafka.sh" --config create.topic.policy.class.name=NamedPolicy \
  --config log.message.timestamp.before.max.ms=60000 --config default.replication.factor=1 "$@"
