#!/bin/bash
# Runs rights.py, which compares the rights that each API needs with a recording of Kafka 4.4.
#   rights.sh embedded BUILD   on Muster with the embedded broker
#   rights.sh gateway BUILD    on Muster in front of Kafka, with a copy of its ACLs
#   rights.sh asked BUILD      on Muster in front of Kafka, which it asks for each verdict
#   rights.sh kafka            on Kafka, to show that the recording is current
#   rights.sh record           on Kafka, to write the recording
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
root=$here/../../../..
mode=${1:?usage: rights.sh embedded|gateway|asked|kafka|record [BUILD]}
rights=("$root/tests/support/python.sh" "$here/rights.py")
[ "$mode" = embedded ] || [ -n "${KAFKA_SECURED:-}" ] ||
  exec "$root/tests/system/gateway/with-kafka.sh" --secured \
    --config share.coordinator.state.topic.num.partitions=1 4.4.0 1 "$0" "$@"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
muster=("$root/tests/with-muster.sh" --build "${2:-}" --config "$root/config/register.toml")
[ "$mode" = asked ] || muster+=(--set super.users=User:admin)

case $mode in
  embedded)
    (umask 077 && echo admin=admin-secret >"$work/users")
    "${muster[@]}" --set listener.security=SASL_PLAINTEXT --set "sasl.users.file=$work/users" \
      --set authorizer.class.name=standard --set bind.store=memory "${rights[@]}" embedded {}
    ;;
  gateway | asked)
    # The gateway gets just the documented rights.
    "$here/documented.sh" "is \`false\`"
    "${muster[@]}" --upstream "$KAFKA_SECURED" --set listener.security=SASL_SSL \
      --set "listener.certificate=$KAFKA_CERTS/server.pem" --set "listener.key=$KAFKA_CERTS/server.key" \
      --set upstream.security.protocol=SASL_SSL --set "upstream.ssl.ca.location=$KAFKA_CERTS/ca.pem" \
      --set upstream.sasl.mechanism=PLAIN --set upstream.sasl.username=muster \
      --set "upstream.sasl.password.file=$KAFKA_CERTS/muster.password" \
      "${rights[@]}" "$mode" {} --ca "$KAFKA_CERTS/ca.pem"
    ;;
  kafka) "${rights[@]}" kafka "$KAFKA_SECURED" --ca "$KAFKA_CERTS/ca.pem" ;;
  record) "${rights[@]}" kafka "$KAFKA_SECURED" --ca "$KAFKA_CERTS/ca.pem" --record ;;
  *) sed -n '3,7s/^# *//p' "$0" >&2; exit 2 ;;
esac
