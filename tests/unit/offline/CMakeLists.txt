# `muster plugin check`, `muster assign`, `muster simulate` and `muster group export`, through the built binary.
muster_tests_of(muster sockets_kit bad_plugins)

# These libraries have no plugin.toml.
foreach(name digest flawed)
  add_library(offline_${name} MODULE ${name}.cpp)
  set_target_properties(offline_${name} PROPERTIES PREFIX "" OUTPUT_NAME ${name}
    LIBRARY_OUTPUT_DIRECTORY "$<1:${CMAKE_BINARY_DIR}/bad_plugins/${name}>")
  target_compile_definitions(offline_${name} PRIVATE FIXTURE_NAME="${name}")
  target_include_directories(offline_${name} PRIVATE "${PROJECT_SOURCE_DIR}/host" ../../bad_plugins)
  target_link_libraries(offline_${name} PRIVATE muster::sdk muster_warnings)
endforeach()

add_executable(offline_test ../../commands/command.cpp assign_test.cpp check_test.cpp export_test.cpp
  lag_aware_test.cpp simulate_test.cpp)
target_include_directories(offline_test PRIVATE ../../commands)
target_link_libraries(offline_test PRIVATE
  muster_host_author sockets_kit muster_warnings nlohmann_json::nlohmann_json GTest::gmock_main)
add_dependencies(offline_test bad_plugins offline_digest offline_flawed)
gtest_discover_tests(offline_test TEST_PREFIX "offline." TEST_FILTER "-*Slow*" NO_PRETTY_VALUES
  PROPERTIES LABELS sockets TIMEOUT 120)
add_test(NAME offline.slow COMMAND offline_test "--gtest_filter=*Slow*")
set_tests_properties(offline.slow PROPERTIES LABELS "full;sdk" TIMEOUT 900)
