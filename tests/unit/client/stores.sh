#!/bin/bash
# stores.sh DIR: writes the test certificates, and alice's in other formats with the password "locked".
set -euo pipefail
"$(dirname "$0")/../../system/security/certificates.sh" "$1"
cd "$1"
openssl pkcs12 -export -in alice.pem -inkey alice.key -passout pass:locked -out alice.p12
openssl pkcs12 -export -in ca.pem -nokeys -passout pass:locked -out ca.p12
openssl pkcs8 -topk8 -in alice.key -passout pass:locked -out alice-locked.key
openssl req -x509 -key alice.key -CA ca.pem -CAkey ca.key -days 30 -utf8 \
  -subj '/C=DE/O=Acme, Inc./CN=Jürgen' -out long-name.pem
