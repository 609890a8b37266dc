#!/bin/bash
# certificates.sh DIR: writes test certificates that last 30 days, each as NAME.pem and NAME.key.
#   ca          signs all but `stranger`
#   server      for localhost and 127.0.0.1; server-store.pem holds its key and certificate, as Kafka reads them
#   wrong-name  a server certificate for another name
#   wildcard    a server certificate for *.muster.test
#   alice, bob  client certificates with the subjects CN=alice and CN=bob
#   other-ca    signs `stranger`, which is for localhost too
set -euo pipefail
[ $# = 1 ] || { sed -n '2s/^# //p' "$0" >&2; exit 2; }
mkdir -p "$1"
cd "$1"

# issue NAME SUBJECT [OPENSSL-ARGUMENT]...
issue() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 30 \
    -subj "/CN=$2" -keyout "$1.key" -out "$1.pem" "${@:3}" 2>"$1.log" || { cat "$1.log" >&2; exit 1; }
  rm "$1.log"
}

# leaf NAME SUBJECT CA [OPENSSL-ARGUMENT]...
leaf() { issue "$1" "$2" -CA "$3.pem" -CAkey "$3.key" -addext basicConstraints=CA:FALSE "${@:4}"; }

issue ca "Muster test CA"
issue other-ca "Another test CA"
leaf server localhost ca -addext subjectAltName=DNS:localhost,IP:127.0.0.1
leaf stranger localhost other-ca -addext subjectAltName=DNS:localhost,IP:127.0.0.1
leaf wrong-name elsewhere.example ca -addext subjectAltName=DNS:elsewhere.example
leaf wildcard muster.test ca -addext 'subjectAltName=DNS:*.muster.test'
leaf alice alice ca
leaf bob bob ca
cat server.key server.pem >server-store.pem
