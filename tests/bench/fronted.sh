#!/bin/bash
# The hosts' CPU at growing volumes of records, as coordinator only and as a gateway, in one run.
# Prints figures and ratios, and asserts nothing. BENCH_SECONDS is 20 for each of BENCH_RATES ("0.1 2 20", in MB/s).
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/clients/python.sh
. "$here/../clients/python.sh"
# Without its optimizing compiler, the JVM encrypts too slowly for these rates.
export KAFKA_JVM=${KAFKA_JVM:--Xmx512m -XX:+UseSerialGC}
exec "$python" "$here/fronted.py"
