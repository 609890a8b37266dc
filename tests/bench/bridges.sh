#!/bin/bash
# bridges.sh [LANGUAGE]...: what a warm Python or Java assignor adds to a run, beside `uniform` in an isolated child.
# Each is a new project, which starts from `uniform`; Java also runs Kafka's UniformAssignor. Prints figures, and asserts nothing.
# BENCH_MEMBERS is 1000, with ten partitions for each, and BENCH_RUNS is 50.
tests=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=tests/system/authoring/common.sh
. "$tests/system/authoring/common.sh"
[ $# -gt 0 ] || set -- python java
as_user=() plugins=()
for language; do
  # shellcheck source=tests/system/bridges/python_project.sh
  . "$tests/system/bridges/${language}_project.sh"
  "${MUSTER_BUILD:-$checkout/build/release}/bin/muster" plugin new "in-$language" --lang "$language" >/dev/null
  build_project "in-$language" >&2
  plugins+=("in-$language=$work/$(plugin_of "in-$language")")
  [ "$language" = java ] || continue
  # A jar of only a manifest stands for the keys `class` and `classpath`.
  libs=$("$tests/peers/kafka/kafka.sh" libs)
  { echo "Muster-Assignor: org.apache.kafka.coordinator.group.assignor.UniformAssignor"
    echo "Class-Path: "
    printf '  %s\n' "$libs"/{kafka-group-coordinator,kafka-group-coordinator-api,kafka-server-common,kafka-clients,slf4j-api}-[0-9]*.jar
  } >manifest
  jar --create --file kafka.jar --manifest manifest
  plugins+=("kafka-class/uniform=$work/kafka.jar")
done
"$tests/support/python.sh" "$tests/bench/bridges.py" "$work" "${plugins[@]}"
