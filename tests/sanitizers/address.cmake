# Read by ctest in a build with ASan and UBSan: undefined behaviour fails the test.
set(ENV{UBSAN_OPTIONS} "$ENV{UBSAN_OPTIONS} halt_on_error=1 print_stacktrace=1")
# Tests crash plugins and expect the signal, which ASan would turn into an exit code.
set(ENV{ASAN_OPTIONS} "handle_segv=0 $ENV{ASAN_OPTIONS}")
