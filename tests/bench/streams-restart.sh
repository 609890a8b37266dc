#!/bin/bash
# For how long the tasks of a Spring Kafka application stand still when an instance restarts with its disk, beside Kafka 4.4.0.
# Prints figures, and asserts nothing.
set -eu
# shellcheck source=tests/bench/servers.sh
. "$(dirname "$0")/servers.sh"

start_muster --set group.coordinator.timing=adaptive
start_kafka auto.create.topics.enable=false
mvn -q -B -f "$here/../peers/spring/pom.xml" dependency:copy-dependencies "-DoutputDirectory=$work/spring"
java "-Djava.io.tmpdir=$work" -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$("$peer" libs)/*:$work/spring/*" "$here/../peers/spring/Restart.java" \
  muster "127.0.0.1:$own" kafka "127.0.0.1:$port"
