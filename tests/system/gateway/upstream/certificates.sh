#!/bin/bash
# What a gateway says about an upstream's TLS, with an embedded broker as upstream: certificates.sh BUILD
set -euo pipefail
tests=$(cd "$(dirname "$0")/../../.." && pwd)
build=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
"$tests/system/security/certificates.sh" "$work"

# expect MESSAGE SERVER-CERTIFICATE CLIENT-AUTH
expect() {
  "$tests/with-muster.sh" --build "$build" --set listener.security=SSL --set "listener.client_auth=$3" \
    --set "listener.certificate=$work/$2.pem" --set "listener.key=$work/$2.key" --set "listener.client_ca=$work/ca.pem" \
    "$build/bin/muster" check --upstream '{}' --data-dir "$work/data" \
    --set listener.bind=127.0.0.1:0 --set admin.bind=127.0.0.1:0 \
    --set upstream.security.protocol=SSL --set "upstream.ssl.ca.location=$work/ca.pem" \
    --set "upstream.ssl.certificate.location=$work/alice.pem" --set "upstream.ssl.key.location=$work/alice.key" \
    >"$work/out" 2>&1 || true
  grep "$1" "$work/out" || { cat "$work/out"; echo "FAIL: muster check did not say: $1"; exit 1; }
}

expect ': good$' server requested
expect 'relayed clients cannot present a certificate' server required
expect 'cannot use the upstream: .*certificate' wrong-name requested
