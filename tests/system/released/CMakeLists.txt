# See README.md.
muster_tests_of(sockets_kit)
set(releases 7fe69bc a4d2570 7be8ed3e 19a6d954)

add_library(released_state STATIC access.cpp state.cpp)
target_link_libraries(released_state PUBLIC sockets_kit PRIVATE muster_warnings)
add_executable(write_released_state write_state.cpp)
target_link_libraries(write_released_state PRIVATE released_state muster_warnings)
add_executable(released_test released_test.cpp)
target_link_libraries(released_test PRIVATE released_state muster_warnings GTest::gmock_main)

# Builds a release's plugin with that release's headers, and compiles it with the current ones.
function(released_plugin release folder)
  set(root "${CMAKE_CURRENT_BINARY_DIR}/${release}")
  cmake_path(GET folder FILENAME name)
  file(GLOB sources "${root}/${folder}/*.c" "${root}/${folder}/*.cpp")
  list(FILTER sources EXCLUDE REGEX "_test[.]cpp$")
  set(binary ${name}_${release})
  add_library(${binary} MODULE ${sources})
  target_include_directories(${binary} PRIVATE "${root}/sdk/include")
  add_library(${binary}_source OBJECT ${sources})
  target_link_libraries(${binary}_source PRIVATE muster::sdk)
  set_target_properties(${binary} ${binary}_source PROPERTIES
    CXX_STANDARD 20 CXX_VISIBILITY_PRESET hidden PREFIX "" OUTPUT_NAME plugin LIBRARY_OUTPUT_DIRECTORY "${root}/${name}"
    COMPILE_DEFINITIONS
      "MUSTER_PLUGIN_ID=\"org.example.${name}\";MUSTER_PLUGIN_VERSION=\"0.1.0\";MUSTER_PLUGIN_LICENSE=\"Apache-2.0\"")
  add_custom_command(TARGET ${binary} POST_BUILD
    COMMAND muster_sdk_manifest "$<TARGET_FILE:${binary}>" "${root}/${name}/plugin.toml" VERBATIM)
  add_dependencies(released_test ${binary} ${binary}_source)
endfunction()

foreach(release IN LISTS releases)
  file(ARCHIVE_EXTRACT INPUT "${CMAKE_CURRENT_SOURCE_DIR}/${release}/sdk.tar.xz"
    DESTINATION "${CMAKE_CURRENT_BINARY_DIR}/${release}")
  foreach(folder sdk/examples/assignor-c sdk/examples/assignor-cpp sdk/examples/share-assignor-cpp
      sdk/examples/task-assignor-cpp plugins/stores/memory tests/abi/every_kind)
    released_plugin(${release} ${folder})
  endforeach()
endforeach()
list(JOIN releases "\",\"" quoted)
target_compile_definitions(released_test PRIVATE "RELEASES=\"${quoted}\"")
gtest_discover_tests(released_test TEST_PREFIX "released." PROPERTIES LABELS sockets TIMEOUT 120)
foreach(release 7be8ed3e 19a6d954)
  add_test(NAME released.steering.${release} COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/steering_test.py" ${release})
  set_tests_properties(released.steering.${release} PROPERTIES LABELS sockets TIMEOUT 120)
endforeach()
add_test(NAME released.gateway COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/gateway_test.py" 19a6d954)
add_test(NAME released.versions COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/versions_test.py" ${PROJECT_VERSION})
set_tests_properties(released.versions released.gateway PROPERTIES LABELS sockets TIMEOUT 120)

# A release is built before the tests that run it start their servers.
foreach(release a4d2570 7be8ed3e 19a6d954)
  add_test(NAME released.build.${release} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/build.sh" ${release})
  set_tests_properties(released.build.${release} PROPERTIES LABELS full FIXTURES_SETUP release-${release} TIMEOUT 3600)
endforeach()
