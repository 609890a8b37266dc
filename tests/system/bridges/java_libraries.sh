#!/bin/bash
# Prints the folder with the jars of java/pom.xml, which it downloads when that file has changed.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/clients/jvm.sh
. "$here/../../clients/jvm.sh"
folder=$cache_root/bridge-libraries
if ! cmp -s "$here/java/pom.xml" "$folder/pom.xml"; then
  with_maven mvn -q -B -f "$here/java/pom.xml" dependency:copy -DoutputDirectory="$folder" >&2
  cp "$here/java/pom.xml" "$folder"
fi
echo "$folder"
