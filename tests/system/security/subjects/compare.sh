#!/bin/bash
# Compares the text of random certificate subjects with X500Principal.getName().
#   compare.sh SUBJECT_NAMES SEED COUNT   asks the JDK
#   compare.sh SUBJECT_NAMES recorded     uses the sample that JDK 25 wrote
#   compare.sh record                     records the sample again
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
sample=$here/../../../vectors/subjects.txt.gz sample_size=400

if [ "${2:-}" = recorded ]; then
  gzip -dc "$sample" | "$1" $sample_size
  exit
fi
# shellcheck source=tests/clients/jvm.sh
. "$here/../../../clients/jvm.sh"
missing=$(missing_java)
[ -z "$missing" ] || exec "$here/../../../skip.sh" "$missing"
jdk() { java "${jvm_flags[@]}" "$here/Subjects.java" "$@"; }

if [ "$1" = record ]; then
  jdk 0 $sample_size | gzip -9n >"$sample"
else
  jdk "$2" "$3" | "$1" "$3"
fi
