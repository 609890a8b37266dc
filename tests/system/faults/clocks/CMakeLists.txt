# Steps of the system clock.
add_library(shifted_clock MODULE shifted_clock.cpp)
target_link_libraries(shifted_clock PRIVATE muster_warnings)
set_target_properties(shifted_clock PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")

add_executable(clock_steps_test clock_steps_test.cpp)
target_link_libraries(clock_steps_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
add_dependencies(clock_steps_test shifted_clock)
gtest_discover_tests(clock_steps_test TEST_PREFIX "faults." PROPERTIES LABELS faults TIMEOUT 120)

add_executable(tracked_clock_test tracked_clock_test.cpp)
target_link_libraries(tracked_clock_test PRIVATE muster_test_world muster_warnings GTest::gtest_main)
gtest_discover_tests(tracked_clock_test PROPERTIES LABELS unit)
