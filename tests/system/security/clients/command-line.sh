#!/bin/bash
# command-line.sh MUSTER BOOTSTRAP CERTIFICATES
# Runs commands with --command-config against a SASL_SSL listener, on which admin is a super user and bob has no ACLs.
set -euo pipefail
muster=$1 boot=$2 certs=$3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
name=commands-$RANDOM$RANDOM

# properties FILE MECHANISM USER PASSWORD [LINE]...
properties() {
  printf '%s\n' security.protocol=SASL_SSL "sasl.mechanism=$2" "ssl.truststore.location=$certs/ca.pem" \
    "sasl.jaas.config=LoginModule required username=\"$3\" password=\"$4\";" "${@:5}" >"$work/$1"
}

# expect STATUS PATTERN FILE ARGUMENT...
expect() {
  local status=0 output
  output=$("$muster" "${@:4}" --server "$boot" --command-config "$work/$3" 2>&1) || status=$?
  if [ $status != "$1" ] || ! grep -qE "$2" <<<"$output" || grep -q -- -secret <<<"$output"; then
    printf '%s\n' "$output" "FAIL $3: ${*:4}: got status $status; want $1, '$2' and no password"
    exit 1
  fi
  echo "ok: $3: ${*:4}: $2"
}

properties admin PLAIN admin admin-secret
expect 0 "created topic '$name' with 3 partitions" admin topic create "$name" --partitions 3
for mechanism in PLAIN SCRAM-SHA-256 SCRAM-SHA-512; do
  properties wrong $mechanism admin wrong-secret
  expect 1 "cannot log in to $boot as 'admin' with $mechanism: Authentication failed" wrong topic list
  properties admin $mechanism admin admin-secret
  expect 0 "^$name " admin topic list
done
expect 0 '^ +2 .* 0 +0$' admin topic describe "$name"
expect 0 'consumer.session.timeout.ms +group +50000' admin group config "$name" --set consumer.session.timeout.ms=50000
expect 1 "there is no group '$name'" admin group describe "$name"
expect 1 'accepted only on the host.s local socket' admin reload

# The scenario leaves a group that has committed every record of its topic.
KIT_MECHANISM=PLAIN KIT_USER=admin KIT_PASSWORD=admin-secret KIT_CA=$certs/ca.pem \
  "$(dirname "$0")/../../../clients/kit.sh" "$boot" librdkafka classic | tee "$work/scenario"
group=$(sed -n 's/^  group //p' "$work/scenario")
expect 0 "^$group " admin group list
expect 0 '^t-[0-9a-f]+ +3 +[1-9][0-9]* +[1-9][0-9]* +0\b' admin group offsets "$group"

properties bob PLAIN bob bob-secret
expect 1 'TOPIC_AUTHORIZATION_FAILED: .*not permitted' bob topic delete "$name"
expect 1 'GROUP_AUTHORIZATION_FAILED: .*not permitted' bob group describe "$group"
expect 1 'GROUP_AUTHORIZATION_FAILED' bob group config "$name"

properties other-ca PLAIN admin admin-secret "ssl.truststore.location=$certs/other-ca.pem"
expect 5 'certificate is not trusted' other-ca topic list
properties no-ca PLAIN admin admin-secret "ssl.truststore.location=$certs/none.pem"
expect 3 "cannot read CA file '.*none.pem'" no-ca topic list
properties no-login PLAIN admin admin-secret security.protocol=SSL
expect 5 'requires a login' no-login topic list
: >"$work/no-tls"
expect 5 '(expects|requires) TLS' no-tls topic list

expect 0 "deleted group '$group'" admin group delete "$group"
expect 0 "deleted topic '$name'" admin topic delete "$name"
