#!/bin/bash
# asked-kafka.sh VERSION SETS [TEST...]: runs asked_kafka_test.py beside a Kafka that also takes unsigned
# OAuth tokens, with that many of the random ACL sets of Verdicts.java.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
tests=$here/../../..
oauth=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule
[ -n "${KAFKA_SECURED:-}" ] ||
  exec "$tests/system/gateway/with-kafka.sh" --secured --config sasl.enabled.mechanisms=PLAIN,OAUTHBEARER \
    --config "listener.name.sasl_ssl.oauthbearer.sasl.jaas.config=$oauth required unsecuredLoginStringClaim_sub=\"broker\";" \
    "$1" 1 "$0" "$@"
"$tests/peers/kafka/kafka.sh" java "$here/Verdicts.java" 1 "$2" |
  SETS=$2 "$tests/support/python.sh" "$here/asked_kafka_test.py" "${@:3}"
