#!/bin/bash
# Regenerates ../user_data.txt with Kafka Streams 4.4.0's own classes. Needs Java 25 and Maven.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
"$here/../../../clients/run-java.sh" "$here" UserData >"$here/../user_data.txt"
