# Read by ctest in a build with ASan and UBSan: undefined behaviour fails the test.
set(ENV{UBSAN_OPTIONS} "$ENV{UBSAN_OPTIONS} halt_on_error=1 print_stacktrace=1")
# Tests crash plugins and expect the signal, which ASan would turn into an exit code.
set(ENV{ASAN_OPTIONS} "handle_segv=0 $ENV{ASAN_OPTIONS}")
# The tests of clock steps preload a library, which replaces no allocation function.
set(ENV{ASAN_OPTIONS} "verify_asan_link_order=0 $ENV{ASAN_OPTIONS}")
# GCC 12's leak check crashes if a plugin's thread-local block happens to start 16 bytes into a page
# (google/sanitizers#1322). This option leaves the check on.
set(ENV{ASAN_OPTIONS} "intercept_tls_get_addr=0 $ENV{ASAN_OPTIONS}")
# Without optimisation, this check makes the tests ten times slower.
set(ENV{ASAN_OPTIONS} "detect_stack_use_after_return=0 $ENV{ASAN_OPTIONS}")
# Recording 30 frames of each allocation takes a sixth of the time. Set ASAN_OPTIONS=malloc_context_size=30 to see them in a report.
set(ENV{ASAN_OPTIONS} "malloc_context_size=6 $ENV{ASAN_OPTIONS}")
