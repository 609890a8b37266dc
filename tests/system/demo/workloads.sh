#!/bin/bash
# workloads.sh [--manual] BOOTSTRAP [NAME]...: runs live groups against a host, in one JVM. See README.md.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/clients/jvm.sh
. "$here/../../clients/jvm.sh"
why=$(missing_java)
[ -z "$why" ] || exec "$here/../../skip.sh" "$why"
libs=$(with_maven "$here/../../peers/kafka/kafka.sh" libs)

classes=$cache_root/demo/$(cat "$here"/java/*.java "$here/../../peers/kafka/pom.xml" | sha256sum | cut -c1-16)
mkdir -p "$classes"
(
  flock 8
  [ -e "$classes/compiled" ] || javac "${jvm_flags[@]/#/-J}" -proc:none -d "$classes" -cp "$libs/*" "$here"/java/*.java
  touch "$classes/compiled"
) 8>"$classes.lock"

exec java -Xmx384m "${jvm_flags[@]}" "-Djava.io.tmpdir=${TMPDIR:-/tmp}" -Dorg.slf4j.simpleLogger.showDateTime=true \
  "-Dorg.slf4j.simpleLogger.defaultLogLevel=${KIT_LOG_LEVEL:-warn}" -cp "$classes:$libs/*" demo.Main "$@"
