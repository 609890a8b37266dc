# Swaps, fallbacks and periodic runs in a live host, for consumer, share and streams groups.
add_library(scripted_assignor MODULE scripted_assignor.cpp)
target_link_libraries(scripted_assignor PRIVATE muster::sdk muster_warnings)
target_compile_definitions(scripted_assignor PRIVATE
  MUSTER_PLUGIN_ID="org.example.scripted" MUSTER_PLUGIN_VERSION="1.2.3" MUSTER_PLUGIN_LICENSE="Apache-2.0")
set_target_properties(scripted_assignor PROPERTIES PREFIX "" CXX_VISIBILITY_PRESET hidden
  LIBRARY_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
add_dependencies(scripted_assignor muster_sdk_manifest)
add_custom_command(TARGET scripted_assignor POST_BUILD
  COMMAND muster_sdk_manifest "$<TARGET_FILE:scripted_assignor>" plugin.toml
  BYPRODUCTS plugin.toml VERBATIM)

add_executable(swapping_test inputs_test.cpp swapping_test.cpp)
target_link_libraries(swapping_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
add_dependencies(swapping_test scripted_assignor)
gtest_discover_tests(swapping_test TEST_PREFIX "faults." PROPERTIES LABELS sockets TIMEOUT 120)

add_test(NAME faults.user_data COMMAND "${PROJECT_SOURCE_DIR}/tests/system/admin/run.sh" "${CMAKE_BINARY_DIR}"
  "${CMAKE_CURRENT_SOURCE_DIR}/user_data_test.py")
set_tests_properties(faults.user_data PROPERTIES LABELS "full;console" TIMEOUT 900 SKIP_RETURN_CODE 77)
