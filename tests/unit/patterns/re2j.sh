#!/bin/bash
# re2j.sh PATTERN_VERDICTS [SEED [COUNT]]: compares Muster with the RE2/J jar on listed and random patterns.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/clients/jvm.sh
. "$here/../../clients/jvm.sh"
missing=$(missing_java)
[ -z "$missing" ] || exec "$here/../../skip.sh" "$missing"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
jar=$cache_root/re2j-1.8.jar
if [ ! -f "$jar" ]; then
  with_maven mvn -q -B dependency:copy -Dartifact=com.google.re2j:re2j:1.8 -DoutputDirectory="$work"
  mv "$work/re2j-1.8.jar" "$jar"
fi
java "${jvm_flags[@]}" -Xss64m -cp "$jar" "$here/Verdicts.java" "$here/listed.txt" "$work" "${2:-1}" "${3:-20000}"
"$1" "$work/names" <"$work/patterns" | diff -a "$work/verdicts" - | head -n 60
echo "$(wc -l <"$work/patterns") patterns agree; $(grep -ac 'matches [0-9]' "$work/verdicts") of them match a name"
