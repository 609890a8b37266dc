#!/bin/bash
# Makes ../{range,sticky,uniform}.txt.gz anew from Kafka 4.4.0's own assignors. Needs Java 25 and Maven.
#   make.sh [--libs DIR]    DIR: a folder with Kafka's jars; without it Maven fetches them
set -eu
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
libs=$work/libs
if [ "${1:-}" = --libs ]; then
  libs=$2
else
  mvn -q -B -f "$here/pom.xml" dependency:copy-dependencies -DoutputDirectory="$libs" >&2
fi
javac -Xlint:all -d "$work/classes" -cp "$libs/*" "$here"/*.java
for what in AssignorVectors TaskVectors; do
  java -Dorg.slf4j.simpleLogger.defaultLogLevel=off -cp "$work/classes:$libs/*" $what "$here/.."
done
