#!/bin/bash
# Compiles the Java files of a folder, which may use the kit's classes, and runs one: run-java.sh FOLDER CLASS [ARG...]
# FOLDER may be a list that colons separate.
# KIT_TIMEOUT bounds the run (seconds, 180). The clients' log is shown if it fails, and KIT_LOG keeps a copy.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
IFS=: read -ra folders <<<"$1"
class=$2 sources=()
for folder in "${folders[@]}"; do sources+=("$folder"/*.java); done
shift 2
# shellcheck source=tests/clients/jvm.sh
. "$here/jvm.sh"
why=$(missing_java)
[ -z "$why" ] || exec "$here/../skip.sh" "$why"
libs=$("$here/../peers/kafka/kafka.sh" libs)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
log=${KIT_LOG:-$work/log}

javac "${jvm_flags[@]/#/-J}" -proc:none -d "$work" -cp "$libs/*" -sourcepath "$here/java/src/main/java" "${sources[@]}"
timeout -k 5 "${KIT_TIMEOUT:-180}" java -Xmx512m "${jvm_flags[@]}" "-Djava.io.tmpdir=$work" \
  -Dorg.slf4j.simpleLogger.defaultLogLevel="${KIT_LOG_LEVEL:-warn}" -Dorg.slf4j.simpleLogger.showDateTime=true \
  -cp "$work:$libs/*" "$class" "$@" 2>"$log" || {
  status=$?
  tail -n 40 "$log" | cut -c1-300 | sed 's/^/  client: /'
  exit $status
}
