#!/bin/bash
# run.sh CLASS ARGUMENT...: starts a host, and runs a class of this folder with the host's address and the arguments.
# It then prints the history of the groups in $HISTORIES, and ends with the status of the class.
set -eu
# shellcheck source=tests/bench/servers.sh
. "$(dirname "$0")/../servers.sh"
# shellcheck source=tests/clients/jvm.sh
. "$here/../clients/jvm.sh"

libs="$("$peer" libs)/*"
javac "${jvm_flags[@]/#/-J}" -proc:none -cp "$libs" -d "$work/classes" "$here"/waits/*.java
start_muster --set group.coordinator.timing=adaptive
status=0
java -Xmx512m "${jvm_flags[@]}" "-Djava.io.tmpdir=$work" -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$libs:$work/classes" \
  "$1" "127.0.0.1:$own" "${@:2}" || status=$?
for group in ${HISTORIES:-}; do
  echo "History of $group:"
  "$build/bin/muster" group history "$group" --server "127.0.0.1:$own"
done
exit "$status"
