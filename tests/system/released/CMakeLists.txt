# See README.md.
muster_tests_of(sockets_kit)
set(releases 7fe69bc a4d2570 7be8ed3e 19a6d954 6584f446)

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
  set(targets ${binary})
  # Sources that several releases share are compiled with the current headers only once.
  file(GLOB files "${root}/${folder}/*")
  set(digest "")
  foreach(file IN LISTS files)
    file(MD5 "${file}" of_file)
    string(MD5 digest "${digest}${of_file}")
  endforeach()
  if(NOT digest IN_LIST compiled_digests)
    set(compiled_digests ${compiled_digests} ${digest} PARENT_SCOPE)
    add_library(${binary}_source OBJECT ${sources})
    target_link_libraries(${binary}_source PRIVATE muster::sdk)
    list(APPEND targets ${binary}_source)
  endif()
  set_target_properties(${targets} PROPERTIES
    CXX_STANDARD 20 CXX_VISIBILITY_PRESET hidden PREFIX "" OUTPUT_NAME plugin LIBRARY_OUTPUT_DIRECTORY "${root}/${name}"
    COMPILE_DEFINITIONS
      "MUSTER_PLUGIN_ID=\"org.example.${name}\";MUSTER_PLUGIN_VERSION=\"0.1.0\";MUSTER_PLUGIN_LICENSE=\"Apache-2.0\"")
  add_custom_command(TARGET ${binary} POST_BUILD
    COMMAND muster_sdk_manifest "$<TARGET_FILE:${binary}>" "${root}/${name}/plugin.toml" VERBATIM)
  add_dependencies(released_test ${targets})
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

# released_script(NAME RELEASE...): runs NAME_test.py on the fixtures of each release.
function(released_script name)
  foreach(release IN LISTS ARGN)
    add_test(NAME released.${name}.${release} COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py" ${release})
    set_tests_properties(released.${name}.${release} PROPERTIES LABELS sockets TIMEOUT 120)
  endforeach()
endfunction()
released_script(steering 7be8ed3e 19a6d954 6584f446)
released_script(gateway 19a6d954 6584f446)
released_script(marks 6584f446)
# ./dev test has the same records from other releases.
set_tests_properties(released.steering.7be8ed3e released.steering.19a6d954 released.gateway.19a6d954
  PROPERTIES LABELS "full;sockets")
add_test(NAME released.versions COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/versions_test.py" ${PROJECT_VERSION})
set_tests_properties(released.versions PROPERTIES LABELS sockets TIMEOUT 120)

# The last release is built before the tests that run it start their servers.
add_test(NAME released.build.37e0082f COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/build.sh" 37e0082f)
set_tests_properties(released.build.37e0082f PROPERTIES LABELS full FIXTURES_SETUP release-37e0082f TIMEOUT 3600)

add_test(NAME released.rollback COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/rollback_test.py")
set_tests_properties(released.rollback PROPERTIES LABELS "full;sockets" TIMEOUT 600 FIXTURES_REQUIRED release-6584f446)
