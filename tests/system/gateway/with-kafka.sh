#!/bin/bash
# Runs a command beside a real Kafka cluster of its own, and ends with the command's status:
#   with-kafka.sh [--secured] [--config KEY=VALUE]... VERSION BROKERS COMMAND ARG...
# In ARG, {upstream} stands for the plain bootstrap list. The command gets these variables:
#   KAFKA_UPSTREAM  the plain bootstrap list
#   KAFKA_VERSION   the version
#   KAFKA_BASE      the base port, for `cluster.sh kill|restart|pid`
# --secured adds StandardAuthorizer and a SASL_SSL listener with PLAIN and SCRAM. The users admin, muster, alice
# and bob have the password NAME-secret. The super users are admin and, on the plain listener, ANONYMOUS.
#   KAFKA_SECURED   the SASL_SSL bootstrap list
#   KAFKA_CERTS     the folder of tests/system/security/certificates.sh, with NAME.password for each user
# If KAFKA_UPSTREAM is already set, the command uses that cluster and none is started.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cluster=$here/../../peers/kafka/cluster.sh
users=(admin muster alice bob)
secured=false
configs=(offsets.topic.num.partitions=5 transaction.state.log.num.partitions=3)
while [ $# -gt 0 ]; do
  case $1 in
    --secured) secured=true; shift ;;
    --config) configs+=("$2"); shift 2 ;;
    *) break ;;
  esac
done
[ $# -ge 3 ] || { sed -n '3s/^# *//p' "$0" >&2; exit 2; }
version=$1 brokers=$2
shift 2
export KAFKA_VERSION=$version

# addresses HOST FIRST-PORT
addresses() { seq -s , -f "$1:%.0f" "$2" $(($2 + brokers - 1)); }

secure() {
  local user plain='' login=org.apache.kafka.common.security mechanism
  export KAFKA_CERTS=$work/certs KAFKA_SECURED
  KAFKA_SECURED=$(addresses localhost $((KAFKA_BASE + 20)))
  "$here/../security/certificates.sh" "$KAFKA_CERTS"
  for user in "${users[@]}"; do
    echo "$user-secret" >"$KAFKA_CERTS/$user.password"
    plain+=" user_$user=\"$user-secret\""
    for mechanism in SCRAM-SHA-256 SCRAM-SHA-512; do
      KAFKA_FORMAT+=" --add-scram $mechanism=[name=$user,password=$user-secret]"
    done
  done
  export KAFKA_FORMAT
  configs=(
    'listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller_port},SASL_SSL://127.0.0.1:{spare_port}'
    'advertised.listeners=PLAINTEXT://127.0.0.1:{port},SASL_SSL://localhost:{spare_port}'
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL'
    'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512'
    "listener.name.sasl_ssl.plain.sasl.jaas.config=$login.plain.PlainLoginModule required$plain;"
    "listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=$login.scram.ScramLoginModule required;"
    "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=$login.scram.ScramLoginModule required;"
    ssl.keystore.type=PEM "ssl.keystore.location=$KAFKA_CERTS/server-store.pem"
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    'super.users=User:admin;User:ANONYMOUS' "${configs[@]}")
}

if [ -z "${KAFKA_UPSTREAM:-}" ]; then
  # shellcheck source=tests/clients/jvm.sh
  . "$here/../../clients/jvm.sh"
  why=$(missing_java)
  [ -z "$why" ] || exec "$here/../../skip.sh" "$why"
  # shellcheck source=tests/peers/kafka/ports.sh
  . "$here/../../peers/kafka/ports.sh"
  reserve_ports
  work=$(mktemp -d)
  trap '"$cluster" remove "$KAFKA_BASE"; rm -rf "$work"' EXIT
  KAFKA_UPSTREAM=$(addresses 127.0.0.1 "$KAFKA_BASE")
  export KAFKA_BASE KAFKA_UPSTREAM
  ! $secured || secure
  "$cluster" start "$version" "$brokers" "$KAFKA_BASE" "${configs[@]}" 5>&-
fi
"${@//\{upstream\}/$KAFKA_UPSTREAM}" 5>&-
