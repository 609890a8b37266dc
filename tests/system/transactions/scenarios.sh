#!/bin/bash
# Runs one client's transaction scenarios against three fresh hosts: scenarios.sh java|librdkafka BUILD
# The hosts have the default configuration, transaction.version 1, and no transactions plugin.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
[ $# -ge 2 ] || { sed -n '2s/^.*: //p' "$0" >&2; exit 2; }
host=("$here/../../with-muster.sh" --build "$2")

# Each host runs this script again with its address appended.
case $# in
  2) exec "${host[@]}" "$0" "$@" '{}' ;;
  3) exec "${host[@]}" --set features.transaction.version=1 "$0" "$@" '{}' ;;
  4)
    log=$(mktemp)
    trap 'rm -f "$log"' EXIT
    "${host[@]}" --config "$here/without-plugin.toml" --log "$log" "$0" "$@" '{}'
    grep -E ' (warn|error).*org\.muster\.transactions' "$log" ||
      { cat "$log"; echo "FAIL the log does not name the plugin to add"; exit 1; }
    exit ;;
esac

case $1 in
  java) exec "$here/../../clients/run-java.sh" "$here/scenarios" kit.TransactionScenarios "${@:3}" ;;
  librdkafka)
    # shellcheck source=tests/clients/python.sh
    . "$here/../../clients/python.sh"
    exec "$python" "$here/scenarios/librdkafka_test.py" "${@:3}" ;;
  *) echo "scenarios.sh: the client must be java or librdkafka" >&2; exit 2 ;;
esac
