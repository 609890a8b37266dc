# shellcheck shell=bash
# Runs Kafka 4.4 with TeamAuthorizer, and mock-oauth2-server as its token issuer. Source this file after setting $work.
# start_upstream sets token_url and listener[LOGIN], an address for each of these:
#   oauth         SASL_SSL with OAUTHBEARER, and sessions of 30 s
#   relay         the same, and it requires a certificate
#   certificates  SSL; it requires a certificate, and also trusts the issuing CA
# The files are in $certs. `ca` signs the servers and the users alice, bob, muster and relay, and `other-ca` is the issuing CA.
upstreams=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
peers=$upstreams/../../../peers/kafka
# shellcheck source=tests/clients/jvm.sh
. "$upstreams/../../../clients/jvm.sh"
# shellcheck source=tests/peers/kafka/ports.sh
. "$peers/ports.sh"
certs=${work:?}/certs
declare -A listener

make_certificates() {
  local name
  "$upstreams/../certificates.sh" "$certs"
  for name in muster relay; do
    openssl req -x509 -newkey rsa:2048 -noenc -subj "/CN=$name" -addext basicConstraints=CA:FALSE \
      -CA "$certs/ca.pem" -CAkey "$certs/ca.key" -keyout "$certs/$name.key" -out "$certs/$name.pem" 2>/dev/null
  done
  for name in alice bob; do cat "$certs/$name".{key,pem} >"$certs/$name-store.pem"; done
  cat "$certs"/{ca,other-ca}.pem >"$certs/both-cas.pem"
  openssl pkcs12 -export -in "$certs/server.pem" -inkey "$certs/server.key" -passout pass:test -out "$certs/server.p12"
}

# start_issuer PORT: its tokens last two minutes, and name the client id as the user.
start_issuer() {
  local jars=$cache_root/token-issuer-3.0.1
  if [ ! -f "$jars/.done" ]; then
    with_maven mvn -q -B -f "$upstreams/pom.xml" dependency:copy-dependencies "-DoutputDirectory=$jars"
    touch "$jars/.done"
  fi
  cat >"$work/issuer.json" <<JSON
{"httpServer": {"type": "NettyWrapper", "ssl": {"keystoreFile": "$certs/server.p12", "keystoreType": "PKCS12",
                                                "keystorePassword": "test", "keyPassword": "test"}},
 "tokenCallbacks": [{"issuerId": "kafka", "tokenExpiry": 120, "requestMappings": [
   {"requestParam": "grant_type", "match": "client_credentials", "claims": {"sub": "\${clientId}", "aud": ["kafka"]}}]}]}
JSON
  SERVER_HOSTNAME=127.0.0.1 SERVER_PORT=$1 JSON_CONFIG_PATH=$work/issuer.json java -Xmx128m "${jvm_flags[@]}" -cp "$jars/*" \
    no.nav.security.mock.oauth2.StandaloneMockOAuth2ServerKt >"$work/issuer.log" 2>&1 5>&- &
  issuer_pid=$!
  wait_for 120 "the token issuer" is_listening "127.0.0.1:$1"
}

start_upstream() {
  local name issuer oauth=org.apache.kafka.common.security.oauthbearer listeners='' configs=() port
  reserve_ports
  make_certificates
  issuer=https://localhost:$((KAFKA_BASE + 29))/kafka
  # shellcheck disable=SC2034 # The caller uses it.
  token_url=$issuer/token
  start_issuer $((KAFKA_BASE + 29))
  javac -proc:none -cp "$("$peers/kafka.sh" libs)/*" -d "$work/classes" "$upstreams/TeamAuthorizer.java"
  port=$((KAFKA_BASE + 20))
  for name in oauth relay certificates; do
    listener[$name]=127.0.0.1:$((port++))
    listeners+=,${name^^}://${listener[$name]}
  done
  for name in listener.name.{oauth,relay}.oauthbearer; do
    configs+=("$name.sasl.server.callback.handler.class=$oauth.OAuthBearerValidatorCallbackHandler"
      "$name.sasl.jaas.config=$oauth.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=\"broker\" \
ssl.truststore.type=\"PEM\" ssl.truststore.location=\"$certs/ca.pem\";")
  done
  KAFKA_CLASSES=$work/classes JDK_JAVA_OPTIONS=-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=$issuer/jwks \
    "$peers/cluster.sh" start 4.4.0 1 "$KAFKA_BASE" "${configs[@]}" \
    "listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller_port}$listeners" \
    "advertised.listeners=PLAINTEXT://127.0.0.1:{port}$listeners" \
    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,OAUTH:SASL_SSL,RELAY:SASL_SSL,CERTIFICATES:SSL \
    sasl.enabled.mechanisms=OAUTHBEARER connections.max.reauth.ms=30000 "sasl.oauthbearer.jwks.endpoint.url=$issuer/jwks" \
    "sasl.oauthbearer.expected.issuer=$issuer" sasl.oauthbearer.expected.audience=kafka \
    ssl.keystore.type=PEM "ssl.keystore.location=$certs/server-store.pem" \
    ssl.truststore.type=PEM "ssl.truststore.location=$certs/ca.pem" \
    listener.name.{relay,certificates}.ssl.client.auth=required \
    "listener.name.certificates.ssl.truststore.location=$certs/both-cas.pem" authorizer.class.name=TeamAuthorizer \
    offsets.topic.num.partitions=5 transaction.state.log.num.partitions=3 5>&-
}

stop_upstream() {
  [ -z "${issuer_pid:-}" ] || kill "$issuer_pid" || true
  [ -z "${KAFKA_BASE:-}" ] || "$peers/cluster.sh" remove "$KAFKA_BASE"
}
