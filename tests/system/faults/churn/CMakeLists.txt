# A short run is in `./dev test`; the sanitizer builds run it longer.
add_executable(churn_test churn_test.cpp members.cpp operators.cpp)
target_link_libraries(churn_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
set(seconds 3)
if(MUSTER_SANITIZE)
  set(seconds 15)
endif()
target_compile_definitions(churn_test PRIVATE CHURN_SECONDS=${seconds})
gtest_discover_tests(churn_test TEST_PREFIX "faults." PROPERTIES LABELS sockets TIMEOUT 300)
