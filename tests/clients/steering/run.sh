#!/bin/bash
# Takes the kit's clients through steering: run.sh BUILD embedded|gateway|slow-commits [CLIENT[.PROTOCOL]...] [--steps STEP...]
set -euo pipefail
here=$(cd "$(dirname "$0")/.." && pwd)
[ $# -ge 2 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
# shellcheck source=tests/clients/install.sh
. "$here/install.sh"
# shellcheck source=tests/support/python.sh
. "$here/../support/python.sh"
for client in java librdkafka franz-go kafkajs; do
  why=$(missing $client)
  [ -z "$why" ] || exec "$here/../skip.sh" "$why"
done

install_steered_java() {
  rm -rf "$cache/steered-java"
  with_maven mvn -q -B -Dstyle.color=never -f "$here/steering/java/pom.xml" dependency:copy-dependencies \
    "-DoutputDirectory=$cache/steered-java" &&
    javac "${jvm_flags[@]/#/-J}" -proc:none -d "$cache/steered-java" -cp "$cache/java/libs/*:$cache/steered-java/*" \
      "$here/steering/java/Members.java"
}
install_steered_go() { go build -C "$here/go" -o "$cache/steered-go" ./steered; }

ready java java install_java
ready py py install_py
ready node node install_node
ready steered-java steering/java install_steered_java
ready steered-go go install_steered_go
MUSTER_BUILD=$1 KIT_CACHE=$cache JVM_FLAGS=${jvm_flags[*]} exec "$cache/py/bin/python" -m clients.steering.table_test "${@:2}"
