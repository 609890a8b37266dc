# Read by ctest in a build with ASan and UBSan: undefined behaviour fails the test.
set(ENV{UBSAN_OPTIONS} "$ENV{UBSAN_OPTIONS} halt_on_error=1 print_stacktrace=1")
