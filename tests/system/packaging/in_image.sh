#!/bin/bash
# in_image.sh PART COMMAND...: what a user does in a container that has its own network. COMMAND is the image's default. See image_test.py.
set -euo pipefail
checkout=$(cd "$(dirname "$0")/../../.." && pwd)
# shellcheck source=tests/support/host.sh
. "$checkout/tests/support/host.sh"
export HOME=~muster OWN_NETWORK=1 PIP_NO_INDEX=1 PIP_FIND_LINKS=/opt/wheels
tutorial=("$checkout/tests/system/authoring/tutorial.sh" /usr/bin/muster)

serve() {
  muster "$@" &
  host=$!
  wait_for 60 "commands to find the host" env -C /tmp muster topic list
}
stop() { kill "$host" && wait "$host"; }
# expect TEXT COMMAND...
expect() { grep -F -- "$1" <<<"$("${@:2}")" || fail "the output of '${*:2}' lacks '$1'"; }
# 127.0.0.2 stands for the container's own address, at which a published port arrives.
console_status() { python3 -c 'import urllib.request as r; print(r.urlopen("http://127.0.0.2:9644/console/").status)'; }

case $1 in
  quick-start)
    serve "${@:2}"
    expect "at localhost:9092" kcat -b 127.0.0.2:9092 -L
    ! is_listening 127.0.0.2:9644 || fail "the admin listener is not on loopback alone"
    "${tutorial[@]}" docs/getting-started.md
    stop
    MUSTER_ADMIN_BIND=0.0.0.0:9644 serve serve --plugin "$checkout/config/deploy/compose/mounted/round_robin.py"
    expect greetings muster topic list
    expect 200 console_status
    stop ;;
  tutorial) "${tutorial[@]}" docs/python-tutorial.md ;;
  old-volume)
    for command in "${*:2}" serve; do
      read -ra words <<<"$command"
      serve "${words[@]}"
      expect kept kcat -b localhost:9092 -C -t orders -e
      expect 50000 muster group config readers
      stop
    done ;;
  compose)
    serve "${@:2}"
    muster topic create orders
    expect "at localhost:9092" kcat -b 127.0.0.2:9092 -L
    expect "at muster:19092" kcat -b 127.0.0.2:19092 -L
    work=$(mktemp -d)
    python3 -m venv "$work" && "$work/bin/pip" install -q confluent-kafka
    for address in localhost:9092 muster:19092; do
      "$work/bin/python" -c 'import sys, confluent_kafka
c = confluent_kafka.Consumer({"bootstrap.servers": sys.argv[1], "group.id": sys.argv[1], "group.protocol": "consumer"})
c.subscribe(["orders"])
assert any(c.poll(1) or c.assignment() for _ in range(60))' $address
      expect round-robin muster group describe $address
    done
    muster reload
    stop ;;
  *) fail "there is no part '$1'" ;;
esac
