#!/bin/bash
# project.sh MUSTER LANGUAGE KIND: a new project builds without warnings and passes its own test and
# `muster plugin check`. The commands are the ones that `muster plugin new` prints.
. "$(dirname "$0")/common.sh"
PATH=$(dirname "$1"):$PATH
[ "$2" != rust ] || "$checkout/tests/system/rust/cargo.sh" --version
shell=(bash -ex)
if [ "$2" = java ]; then
  # shellcheck source=tests/clients/jvm.sh
  . "$checkout/tests/clients/jvm.sh"
  [ -z "$(missing_java)" ] || { "$checkout/tests/skip.sh" "$(missing_java)"; exit; }
  shell=(with_maven bash -ex)
fi
warnings="-Wall -Wextra -Wpedantic -Wshadow -Werror"
export CFLAGS=$warnings CXXFLAGS=$warnings RUSTFLAGS="-D warnings" CTEST_NO_TESTS_ACTION=error
# A C project must not need a C++ compiler, nor the other way round.
[ "$2" != c ] || export CXX=false
[ "$2" != cpp ] || export CC=false

muster plugin new my-first_2 --lang "$2" --kind "$3" >next
! grep -rE '@[A-Z_]+@' my-first_2 || fail "a placeholder is left"
sed -n '/muster serve/!s/^  //p' next | "${shell[@]}" 2>&1 | tee log
grep -qE '100% tests passed|^Ran [1-9]|Tests run: [1-9]|test result: ok. [1-9]' log || fail "the project ran no test"
has_text log "spread at most 1 in 100% of runs"
has_text log "; 0 move when nothing changes"

# On top of the real stock assignor, a draining member gets only what the others cannot take.
library=my-first_2/$(sed -n 's/^  muster plugin check //p' next)
if [ "$3" = streams ]; then
  grep -qE 'standbys +([1-9][0-9]*) placed .* processes for \1$' log || fail "standbys are missing"
  topics='"subtopologies": {"t": {"tasks": 2, "stateful": true}, "u": 1}' some='"subtopologies": ["t"]'
else
  topics='"topics": {"t": 2, "u": 1}' some='"topics": ["t"]'
fi
echo "{\"type\": \"$3\", $topics, \"members\": [{\"id\": \"a\", $some}," \
  '{"id": "b", "tags": {"drain": "true"}}]}' >group.json
muster assign --plugin "$library" --input group.json --json | tr -d ' \n' >assigned
has_text assigned '"id":"a","assigned":{"t":[0,1]}'
has_text assigned '"id":"b","assigned":{"u":[0]}'

# The project's own test notices a broken assignor.
cd my-first_2
if [ "$2" = rust ]; then
  sed -i 's/tag("drain")/tag("other")/' src/lib.rs
  cargo test >broken 2>&1 || true
  has_text broken "test result: FAILED"
elif [ "$2" = python ]; then
  sed -i 's/"drain"/"other"/' my_first_2.py
  sed -n '/unittest/s/^  //p' ../next | bash >broken 2>&1 || true
  has_text broken "FAILED (failures=1)"
elif [ "$2" = java ]; then
  sed -i 's/"drain"/"other"/' src/main/java/org/example/*.java
  with_maven mvn --batch-mode package >broken 2>&1 || true
  has_text broken "Failures: 1,"
else
  sed -i 's/"drain"/"other"/' "assignor.$2"
  cmake --build build >/dev/null
  ! ctest --test-dir build >/dev/null 2>&1 || fail "the project's test passes without the rule"
fi
