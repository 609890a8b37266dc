# shellcheck shell=bash
# Lets `./dev full` and `./dev soak` leave out what has passed on the same source. Sourced by ./dev.

# A hash of the files, committed or not, and of the variables that change what the tests do.
source_hash() {
  {
    tar -c --format=gnu --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner --exclude=./data \
      --exclude={build,target,node_modules,__pycache__,.cache,lint-passed.txt} ./*/ ./CMake* ./*.md .clang-* dev &&
      env | sed -En '/^(CI|CC|CXX|RELEASE|[A-Z]+SAN_OPTIONS|(MUSTER|TRIAL|CRASH|KAFKA|KIT|CONF|SCRIPTS)_\w+)=/p' | LC_ALL=C sort
  } | sha256sum | cut -c1-16
}

# resume AGAIN: call it before the functions below. With `yes`, they also run what has passed.
resume() {
  again=$1 summary=() left_out=no
  results=build/passed/$(source_hash)
  mkdir -p "$results"
  trap summarize EXIT
}

summarize() {
  local failure=$?
  [ ${#summary[@]} = 0 ] || printf 'dev: %s\n' "${summary[@]}"
  [ $failure != 1 ] || echo "dev: FAILED; the same command resumes with what has not passed"
  [ "$left_out" = no ] || echo "dev: add --again to run what has already passed on this source"
  if [ "$results" != "build/passed/$(source_hash)" ]; then
    rm -rf "$results"
    echo "dev: the source changed during the run, so no result is kept"
  fi
}

# begin_area AREA: the summary has this line until end_area replaces it.
begin_area() { summary+=("$1: NOT PASSED, did not finish"); }
end_area() { summary[-1]=$1; }

# resume_command AREA COMMAND...: runs the command unless it has passed, and fails if it fails.
resume_command() {
  local mark=$results/$1.passed
  begin_area "$1"
  if [ "$again" = no ] && [ -e "$mark" ]; then
    left_out=yes
    end_area "$1: passed earlier, not run again"
    return
  fi
  rm -f "$mark"
  "${@:2}" || { end_area "$1: NOT PASSED, ended with status $?"; return 1; }
  touch "$mark"
  end_area "$1: passed"
}

# not_passed LOG: prints those lines "NUMBER: NAME" of its input whose last run in ctest's LOG did not pass.
not_passed() {
  awk 'FILENAME == ARGV[1] {
         if (sub(/^ +Start +/, "")) delete passed[$0]
         else if (sub(/^ *[0-9]+\/[0-9]+ Test +#/, "") && sub(/ \.+ +Passed +[0-9.]+ sec$/, "")) passed[$0]
         next
       }
       !($0 in passed)' "$1" -
}

count_lines() { grep -c . <<<"$1" || true; }

# resume_tests AREA PRESET JOBS SELECTION...: runs the selected tests that have not passed, and fails
# as tests/ctest.sh does. The record is ctest's output, because an interrupted ctest writes no report.
resume_tests() {
  local log=$results/$2.log selected open earlier verdict failure=0
  begin_area "$1"
  # With -E but without -R, ctest would number the tests differently.
  selected=$(ctest --test-dir "build/$2" -N -R . "${@:4}" | sed -En 's/^ +Test +#//p') || return 1
  [ -n "$selected" ] || { end_area "$1: NOT PASSED, it has no tests"; return 1; }
  echo >>"$log"
  open=$selected
  [ "$again" = yes ] || open=$(not_passed "$log" <<<"$selected")
  earlier=$(($(count_lines "$selected") - $(count_lines "$open")))
  if [ -n "$open" ]; then
    tests/ctest.sh --test-dir "build/$2" -j "$3" -I "0,0,0,$(cut -d: -f1 <<<"$open" | paste -sd,)" | tee -a "$log" || failure=1
  fi
  open=$(not_passed "$log" <<<"$selected")
  verdict=passed
  [ -z "$open" ] && [ $failure = 0 ] || verdict="NOT PASSED, $(count_lines "$open") failed, skipped or unfinished"
  if [ $earlier != 0 ]; then
    left_out=yes
    verdict+="; $earlier of $(count_lines "$selected") tests passed earlier, not run again"
  fi
  end_area "$1: $verdict"
  return $failure
}
