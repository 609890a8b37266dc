# Read by ctest in a build with the thread sanitizer, so that every test has it, and what else is set.
set(ENV{TSAN_OPTIONS} "$ENV{TSAN_OPTIONS} suppressions=${CMAKE_CURRENT_LIST_DIR}/thread.supp")
# See address.options.cmake.
set(ENV{TSAN_OPTIONS} "handle_segv=0 $ENV{TSAN_OPTIONS}")
# A suppression cannot match a stack that has left the history.
set(ENV{TSAN_OPTIONS} "history_size=7 $ENV{TSAN_OPTIONS}")
# By default every process waits for a second before it exits, and a host waits for its children.
set(ENV{TSAN_OPTIONS} "atexit_sleep_ms=0 $ENV{TSAN_OPTIONS}")
