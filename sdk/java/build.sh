#!/bin/bash
# build.sh JAR: builds muster-assignor.jar. Without a JDK it builds nothing, and Muster then refuses jars.
set -euo pipefail
sources=$(dirname "$0")/src
jdk=${JAVA_HOME:+$JAVA_HOME/bin/}
version=$({ "${jdk}javac" -version 2>&1 || true; } | sed -n 's/^javac \([0-9]*\).*/\1/p')
if [ "${version:-0}" -lt 25 ]; then
  echo "muster-assignor.jar is not built: it needs JDK 25 or later"
  exit
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
quick=(-J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC)
mapfile -t files < <(find "$sources" -name '*.java' | sort)
# Inline concatenation spares each JVM the start-up cost of method handles.
"${jdk}javac" "${quick[@]}" --release 25 -encoding UTF-8 -g -parameters -Xlint:all -XDstringConcat=inline \
  -d "$work/classes" "${files[@]}"
"${jdk}jar" "${quick[@]}" --create --file "$work/jar" --main-class org.muster.assignor.bridge.Main -C "$work/classes" .
# A running JVM keeps reading the file that it opened.
mkdir -p "$(dirname "$1")"
cp "$work/jar" "$1.new"
mv "$1.new" "$1"
