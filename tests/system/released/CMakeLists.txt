# See README.md.
muster_tests_of(sockets_kit)
set(last 37e0082f)
set(releases 7fe69bc a4d2570 7be8ed3e 19a6d954 6584f446 ${last})

add_library(released_state STATIC access.cpp state.cpp)
target_link_libraries(released_state PUBLIC sockets_kit PRIVATE muster_warnings)
add_executable(write_released_state write_state.cpp)
target_link_libraries(write_released_state PRIVATE released_state muster_warnings)
add_executable(released_test released_test.cpp)
target_link_libraries(released_test PRIVATE released_state muster_warnings GTest::gmock_main)

# The last release's plugins are built with its headers, and compiled with the current ones.
set(root "${CMAKE_CURRENT_BINARY_DIR}/${last}")
file(ARCHIVE_EXTRACT INPUT "${CMAKE_CURRENT_SOURCE_DIR}/${last}/sdk.tar.xz" DESTINATION "${root}")
foreach(folder sdk/examples/assignor-c sdk/examples/assignor-cpp sdk/examples/share-assignor-cpp
    sdk/examples/task-assignor-cpp plugins/stores/memory tests/abi/every_kind)
  cmake_path(GET folder FILENAME name)
  file(GLOB sources "${root}/${folder}/*.c" "${root}/${folder}/*.cpp")
  list(FILTER sources EXCLUDE REGEX "_test[.]cpp$")
  set(binary ${name}_${last})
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
endforeach()
list(JOIN releases "\",\"" quoted)
target_compile_definitions(released_test PRIVATE "RELEASES=\"${quoted}\"" "LAST_RELEASE=\"${last}\"")
gtest_discover_tests(released_test TEST_PREFIX "released." PROPERTIES LABELS sockets TIMEOUT 120)

# released_script(NAME RELEASE...): runs NAME_test.py on the fixtures of each release.
function(released_script name)
  foreach(release IN LISTS ARGN)
    add_test(NAME released.${name}.${release} COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py" ${release})
    set_tests_properties(released.${name}.${release} PROPERTIES LABELS sockets TIMEOUT 120)
  endforeach()
endfunction()
released_script(steering 7be8ed3e 19a6d954 6584f446 37e0082f)
released_script(gateway 19a6d954 6584f446 37e0082f)
released_script(marks 6584f446 37e0082f)
released_script(relay 37e0082f)
# ./dev test has the same records from other releases.
set_tests_properties(released.steering.7be8ed3e released.steering.19a6d954 released.steering.6584f446
  released.gateway.19a6d954 released.gateway.6584f446 PROPERTIES LABELS "full;sockets")
add_test(NAME released.versions COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/versions_test.py" ${PROJECT_VERSION})
set_tests_properties(released.versions PROPERTIES LABELS sockets TIMEOUT 120)

# The last release is built before the tests that run it start their servers.
add_test(NAME released.build.${last} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/build.sh" ${last})
set_tests_properties(released.build.${last} PROPERTIES LABELS full FIXTURES_SETUP release-${last} TIMEOUT 3600)

add_test(NAME released.rollback COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/rollback_test.py")
set_tests_properties(released.rollback PROPERTIES LABELS "full;sockets" TIMEOUT 600 FIXTURES_REQUIRED release-${last})
