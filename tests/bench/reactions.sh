#!/bin/bash
# How real clients react to the same faults, joins and leaves on Kafka and on Muster: reactions.sh [SEEDS] [--jobs N] [--only SERVER].
# Prints the counts of the trial's judge beside its bounds, and asserts nothing. Needs Java, Go and Node.js.
set -eu
tests=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=tests/clients/jvm.sh
. "$tests/clients/jvm.sh"
# shellcheck source=tests/clients/python.sh
. "$tests/clients/python.sh"
JVM_FLAGS=${jvm_flags[*]} exec "$python" -m bench.client_reactions "$@"
