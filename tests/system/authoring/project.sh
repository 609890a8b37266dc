#!/bin/bash
# project.sh MUSTER LANGUAGE KIND: a new project builds without warnings and passes its own test and
# `muster plugin check`. The commands are the ones that `muster plugin new` prints.
. "$(dirname "$0")/common.sh"
PATH=$(dirname "$1"):$PATH
[ "$2" != rust ] || "$checkout/tests/system/rust/cargo.sh" --version
warnings="-Wall -Wextra -Wpedantic -Wshadow -Werror"
export CFLAGS=$warnings CXXFLAGS=$warnings RUSTFLAGS="-D warnings" CTEST_NO_TESTS_ACTION=error
# A C project must not need a C++ compiler, nor the other way round.
[ "$2" != c ] || export CXX=false
[ "$2" != cpp ] || export CC=false

muster plugin new my-first_2 --lang "$2" --kind "$3" >next
! grep -rE '@[A-Z_]+@' my-first_2 || fail "a placeholder is left"
sed -n '/muster serve/!s/^  //p' next | bash -ex 2>&1 | tee log
grep -qE '100% tests passed|^Ran [1-9]|Tests run: [1-9]|test result: ok. [1-9]' log || fail "the project ran no test"
has_text log "spread at most 1 in 100% of runs"
has_text log "; 0 move when nothing changes"
