#!/bin/bash
# scenarios.sh BUILD LOGIN:HOSTS[:SCENARIO,...]...
# Runs the clients' scenarios as alice through HOSTS hosts, in front of the listener LOGIN of upstream.sh.
# Muster is told only the address and its own credentials. bob, who may use no group, must then be refused.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^# //p' "$0" >&2; exit 2; }
muster=$1/bin/muster
kit=$here/../../../clients/kit.sh
all_scenarios=librdkafka,franz-go,consumer-848,classic,share,streams-eos
work=$(mktemp -d)
upstream=none
# shellcheck source=tests/system/cluster/hosts.sh
. "$here/../../cluster/hosts.sh"
# shellcheck source=tests/system/security/upstreams/upstream.sh
. "$here/upstream.sh"
trap 'kill_hosts; stop_upstream; rm -rf "$work"' EXIT
why=$(missing_java)
[ -z "$why" ] || "$here/../../../skip.sh" "$why" || exit

# use_login LOGIN: sets `options` for the hosts and the variables for the clients.
use_login() {
  local sasl=upstream.sasl.oauthbearer protocol=SASL_SSL
  unset KIT_MECHANISM KIT_CERTIFICATE
  export KIT_CA=$certs/ca.pem KIT_USER=alice KIT_PASSWORD=alice-secret KIT_TOKEN_URL=$token_url
  options=("listener.certificate=$certs/server-store.pem" "upstream.ssl.ca.location=$certs/ca.pem")
  if [ "$1" = certificates ]; then
    protocol=SSL
    options+=("upstream.ssl.issuer.certificate.location=$certs/other-ca.pem"
      "upstream.ssl.issuer.key.location=$certs/other-ca.key" 'upstream.ssl.issuer.subjects=CN=(alice|bob)')
  else
    export KIT_MECHANISM=OAUTHBEARER
    echo muster-secret >"$work/secret"
    options+=(upstream.sasl.mechanism=OAUTHBEARER "$sasl.token.endpoint.url=$token_url" "$sasl.client.id=muster"
      "$sasl.client.secret.file=$work/secret" "$sasl.ca.location=$certs/ca.pem")
  fi
  if [ "$1" != oauth ]; then
    export KIT_CERTIFICATE=$certs/alice-store.pem
    options+=("listener.client_ca=$certs/ca.pem" "upstream.ssl.certificate.location=$certs/muster.pem"
      "upstream.ssl.key.location=$certs/muster.key")
  fi
  [ "$1" != relay ] ||
    options+=("upstream.ssl.relay.certificate.location=$certs/relay.pem" "upstream.ssl.relay.key.location=$certs/relay.key")
  options+=("listener.security=$protocol" "upstream.security.protocol=$protocol")
  printf '%s\n' "security.protocol=$protocol" {ssl,https}".ca.location=$certs/ca.pem" sasl.mechanism=OAUTHBEARER \
    "sasl.oauthbearer.token.endpoint.url=$token_url" sasl.oauthbearer.client.secret=any >"$work/common.properties"
}

# as USER ARGUMENT...: runs a command of Muster's on the last host.
as() {
  { cat "$work/common.properties"; echo "sasl.oauthbearer.client.id=$1"; echo "ssl.certificate.location=$certs/$1-store.pem"; } \
    >"$work/client.properties"
  "$muster" "${@:2}" --server "${host_address[${names[-1]}]}" --command-config "$work/client.properties" 2>&1
}

# run_cell LOGIN HOSTS SCENARIOS
run_cell() {
  local names=() flags=() option name scenario turn=0 group output
  echo "=== $1 through $2 host(s)"
  upstream=${listener[$1]} deployment=$1-$2
  use_login "$1"
  [ "$2" = 1 ] || options+=("peer.certificate=$work/peers/alice.pem" "peer.key=$work/peers/alice.key" "peer.ca=$work/peers/ca.pem")
  for option in "${options[@]}"; do flags+=(--set "$option"); done
  mapfile -t names < <(seq -f "$deployment-%.0f" "$2")
  if [ "$2" = 1 ]; then
    flags+=("${free_ports[@]}" --upstream "$upstream" --data-dir "$work/${names[0]}" --set group.initial.rebalance.delay.ms=0)
    "$muster" check "${flags[@]}" || fail "muster check"
    launch_host "${names[0]}" "$muster" serve "${flags[@]}"
    wait_for 90 "the host to be ready" is_ready "${names[0]}"
  else
    for name in "${names[@]}"; do start_host "$name" "${flags[@]}"; done
    await_settled
  fi
  for scenario in ${3//,/ }; do
    "$kit" "${host_address[${names[turn++ % $2]}]}" "$scenario" || { [ $? = 77 ] && exit 77; fail "$scenario with $1 through $2 host(s)"; }
  done
  group=$(as alice group list | awk 'NR == 2 { print $1 }')
  output=$(as alice group describe "$group") || fail "alice cannot describe '$group': $output"
  output=$(as bob group describe "$group") && fail "bob can describe '$group'"
  grep -qi authoriz <<<"$output" || fail "bob was refused for another reason: $output"
  for name in "${names[@]}"; do stop_host "$name"; done
  ! grep -E 'muster-secret|eyJ|PRIVATE KEY' "$work/$deployment"-*.log || fail "a host's log contains a secret"
}

start_upstream
"$here/../certificates.sh" "$work/peers"
for cell in "${@:2}"; do
  IFS=: read -r login hosts scenarios <<<"$cell"
  run_cell "$login" "$hosts" "${scenarios:-$all_scenarios}"
done
echo PASS
