#!/bin/bash
# administration.sh BUILD
# Follows the example in docs/security.md with Kafka's tools, and kills, damages and repairs the host on the way.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# = 1 ] || { sed -n '2s/^# //p' "$0" >&2; exit 2; }
muster=$(cd "$1" && pwd)/bin/muster
# shellcheck source=tests/clients/jvm.sh
. "$here/../../../clients/jvm.sh"
missing=$(missing_java)
[ -z "$missing" ] || exec "$here/../../../skip.sh" "$missing"
libs=$("$here/../../../peers/kafka/kafka.sh" libs)
# shellcheck source=tests/support/host.sh
. "$here/../../../support/host.sh"
work=$(mktemp -d)
trap 'kill_hosts; rm -rf "$work"' EXIT
cd "$work"
"$here/../certificates.sh" certs
echo admin=admin-secret >users
cat >muster.toml <<'TOML'
[listener]
bind = "127.0.0.1:0"
security = "SASL_SSL"
certificate = "certs/server.pem"
key = "certs/server.key"
[admin]
bind = ""
[options]
sasl.users.file = "users"
authorizer.class.name = "standard"
super.users = "User:admin"
connections.max.reauth.ms = 1000
TOML

# expect PATTERN COMMAND...: the command's output must match, whatever its status.
expect() {
  "${@:2}" >output.log 2>&1 || true
  grep -qE -- "$1" output.log || fail "expected '$1' from: ${*:2}"
  echo "ok: $1"
}

start() { launch_host host "$muster" serve muster.toml --set log.level=debug; }

# as USER MECHANISM TOOL ARGUMENT...: the password is USER-secret.
as() {
  local module=scram.ScramLoginModule
  [ "$2" != PLAIN ] || module=plain.PlainLoginModule
  printf '%s\n' security.protocol=SASL_SSL ssl.truststore.type=PEM ssl.truststore.location=certs/ca.pem "sasl.mechanism=$2" \
    "sasl.jaas.config=org.apache.kafka.common.security.$module required username=\"$1\" password=\"$1-secret\";" >client.properties
  timeout 120 java -Xmx256m "${jvm_flags[@]}" -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$libs/*" \
    "org.apache.kafka.tools.$3" --bootstrap-server "${host_address[host]}" --command-config client.properties "${@:4}"
}
# Sending takes longer than a session lasts, so the producer must log in again.
produce() { as alice SCRAM-SHA-512 VerifiableProducer --topic "$1" --max-messages "$2" --throughput 2; }

start
expect 'Completed updating' as admin PLAIN ConfigCommand --alter --entity-type users --entity-name alice \
  --add-config 'SCRAM-SHA-512=[password=alice-secret]'
expect 'Adding ACLs' as admin SCRAM-SHA-256 AclCommand --add --allow-principal User:alice \
  --producer --consumer --topic orders --group billing --resource-pattern-type prefixed
expect 'Adding ACLs' as admin SCRAM-SHA-512 AclCommand --add --deny-principal User:alice --topic orders-private
kill_host host
start
expect '"sent":6,"acked":6' produce orders 6
expect 'TopicAuthorizationException' produce orders-private 1
expect 'total of 6 messages' as alice SCRAM-SHA-512 consumer.ConsoleConsumer --topic orders --group billing \
  --from-beginning --max-messages 6 --command-property group.protocol=consumer
expect 'ClusterAuthorizationException' as alice SCRAM-SHA-512 AclCommand --list

echo bob=bob-secret >>users
kill -HUP "${host_pid[host]}"
wait_for 30 "the reload" grep -q "added user 'bob'" host.log
expect 'ClusterAuthorizationException' as bob PLAIN AclCommand --list

kill_host host
expect 'has stored ACLs' timeout 30 "$muster" serve muster.toml --set authorizer.class.name=
truncate -s 100 data/embedded/log/security/access
expect 'security/access .* is corrupt' timeout 30 "$muster" serve muster.toml
expect 'security/access .* is corrupt' "$muster" data verify muster.toml
expect 'deny User:\* everything' "$muster" data repair muster.toml
start
expect 'invalid credentials' as alice SCRAM-SHA-512 AclCommand --list
expect 'principal=User:\*, host=\*, operation=ALL, permissionType=DENY' as admin PLAIN AclCommand --list

! grep -E '(admin|alice|bob)-secret' -r host.log data || fail "a password is in the log or the data directory"
echo PASS
