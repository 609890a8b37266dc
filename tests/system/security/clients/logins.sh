#!/bin/bash
# logins.sh java|librdkafka|franz-go BOOTSTRAP CERTIFICATES
# Runs the client's classic, consumer and share scenarios as the user admin, each with another SASL mechanism.
# Before each, the same scenario must be refused with a wrong password.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
client=$1 boot=$2
export KIT_CA=$3/ca.pem KIT_USER=admin KIT_MECHANISM

mechanisms=(PLAIN SCRAM-SHA-256 SCRAM-SHA-512)
scenarios=("$client classic" "$client consumer" "$client share")
[ "$client" != java ] || scenarios=("classic group" "consumer-848 group" "share acknowledge")

for i in "${!mechanisms[@]}"; do
  KIT_MECHANISM=${mechanisms[i]}
  read -ra scenario <<<"${scenarios[i]}"
  kit=("$here/../../../clients/kit.sh" "$boot" "${scenario[@]}")
  status=0
  output=$(KIT_PASSWORD=wrong-secret "${kit[@]}") || status=$?
  [ $status != 77 ] || { echo "$output"; exit 77; }
  if ! grep -q '^FAIL .*Authentication failed' <<<"$output"; then
    printf '%s\n' "$output" "FAIL $KIT_MECHANISM: expected the wrong password to be refused"
    exit 1
  fi
  rm -r "$(sed -n "s/^  the client's logs are in //p" <<<"$output")"
  echo "ok: $KIT_MECHANISM refuses a wrong password"
  KIT_PASSWORD=admin-secret "${kit[@]}"
done
