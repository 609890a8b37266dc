#!/bin/bash
# example.sh MUSTER, under `with-kafka.sh --secured`: `muster check` of config/gateway.toml names each
# mistake, and passes once the service principal has the rights that docs/authorization.md grants.
set -euo pipefail
muster=$1
root=$(cd "$(dirname "$0")/../../../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

cp "$KAFKA_CERTS"/server.{pem,key} "$work"
cp "$KAFKA_CERTS/ca.pem" "$work/upstream-ca.pem"
cp "$KAFKA_CERTS/muster.password" "$work/upstream.password"
openssl rand -hex 16 >"$work/admin.token"
sed "s|/etc/muster|$work|; s|/var/lib/muster|$work/data|" "$root/config/gateway.toml" >"$work/gateway.toml"

check() {
  "$muster" check "$work/gateway.toml" --set listener.bind=127.0.0.1:0 --set admin.bind=127.0.0.1:0 \
    --upstream "$KAFKA_SECURED" "$@" 2>&1
}

# refused PATTERN ARGUMENT...
refused() {
  local output
  if output=$(check "${@:2}"); then echo "FAIL the check passed with: ${*:2}" && exit 1; fi
  echo "$output"
  grep -qE "$1" <<<"$output" || { echo "FAIL the output lacks: $1" && exit 1; }
  ! grep -q -- -secret <<<"$output" || { echo "FAIL the output has a password" && exit 1; }
}

refused certificate --set "upstream.ssl.ca.location=$KAFKA_CERTS/other-ca.pem"
refused 'login|log in' --set "upstream.sasl.password.file=$KAFKA_CERTS/bob.password"
refused SASL --set listener.security=SSL
refused DESCRIBE

"$root/tests/system/security/acls/documented.sh" "is \`false\`"
check
echo PASS
