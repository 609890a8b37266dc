#!/bin/bash
# secured.sh BUILD embedded|gateway java|librdkafka|franz-go|command-line
# Runs a client against a Muster with a SASL_SSL listener, then searches the host's log for the passwords.
# The gateway needs the variables of `tests/system/gateway/with-kafka.sh --secured`.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# = 3 ] || { sed -n '2s/^# //p' "$0" >&2; exit 2; }
build=$1 mode=$2 client=$3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

if [ "$mode" = embedded ]; then
  certs=$work/certs
  "$here/../certificates.sh" "$certs"
  printf '%s\n' admin=admin-secret bob=bob-secret >"$work/users"
  broker=(--set "sasl.users.file=$work/users" --set authorizer.class.name=standard)
else
  certs=$KAFKA_CERTS
  broker=(--upstream "$KAFKA_SECURED" --set upstream.security.protocol=SASL_SSL
    --set "upstream.ssl.ca.location=$certs/ca.pem" --set upstream.sasl.mechanism=SCRAM-SHA-512
    --set upstream.sasl.username=admin --set "upstream.sasl.password.file=$certs/admin.password")
fi
if [ "$client" = command-line ]; then
  command=("$here/command-line.sh" "$build/bin/muster" {} "$certs")
else
  command=("$here/logins.sh" "$client" {} "$certs")
fi

"$here/../../../with-muster.sh" --build "$build" --log "$work/log" "${broker[@]}" --set log.level=debug \
  --set super.users=User:admin --set listener.security=SASL_SSL \
  --set "listener.certificate=$certs/server.pem" --set "listener.key=$certs/server.key" "${command[@]}"
grep -q 'listening on' "$work/log"
if grep -E '(admin|bob|wrong)-secret|PRIVATE KEY' "$work/log"; then
  echo "FAIL the host's log contains a secret"
  exit 1
fi
