# Plugins with one thing broken each, for the tests of whoever loads plugins: README.md.
# Built into <build>/bad_plugins/NAME/NAME.so. A NAME.toml here is its manifest; without one, the
# manifest is what its entry says.
set(root "${CMAKE_BINARY_DIR}/bad_plugins")

add_custom_target(bad_plugins ALL)

file(GLOB sources CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *.c *.cpp)
list(FILTER sources EXCLUDE REGEX "_test[.]cpp$")
foreach(source IN LISTS sources)
  cmake_path(GET source STEM name)
  set(target bad_plugin_${name})
  add_library(${target} MODULE ${source})
  set_target_properties(${target} PROPERTIES PREFIX "" SUFFIX ".so" OUTPUT_NAME ${name}
    LIBRARY_OUTPUT_DIRECTORY "$<1:${root}/${name}>" C_VISIBILITY_PRESET hidden
    CXX_VISIBILITY_PRESET hidden)
  target_compile_definitions(${target} PRIVATE FIXTURE_NAME="${name}")
  # Designated initialisers leave the rest NULL on purpose.
  # Clang lets the last flag win, and a source's flags follow those of muster_warnings.
  set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS -Wno-missing-field-initializers)
  target_link_libraries(${target} PRIVATE muster::sdk muster_warnings)
  add_dependencies(bad_plugins ${target})

  set(manifest "${CMAKE_CURRENT_SOURCE_DIR}/${name}.toml")
  if(name STREQUAL "no_manifest")
    continue()
  elseif(EXISTS "${manifest}")
    configure_file("${manifest}" "${root}/${name}/plugin.toml" COPYONLY)
  else()
    add_dependencies(${target} muster_sdk_manifest)
    add_custom_command(TARGET ${target} POST_BUILD
      COMMAND muster_sdk_manifest "$<TARGET_FILE:${target}>" "${root}/${name}/plugin.toml"
      BYPRODUCTS "${root}/${name}/plugin.toml" VERBATIM)
  endif()
endforeach()

configure_file(not_a_library.so "${root}/not_a_library/not_a_library.so" COPYONLY)
configure_file(not_a_library.toml "${root}/not_a_library/plugin.toml" COPYONLY)

# The fixtures run by the host, most of them in a real one; what breaks at the door is in tests/unit/plugins.
muster_tests_of(muster embedded classic consumer offsets memory range rocksdb uniform)

# Task and share assignors, run by a shard.
add_executable(bad_assignors_test shares_test.cpp tasks_test.cpp)
target_link_libraries(bad_assignors_test PRIVATE muster_test_world muster::sdk_testing muster_warnings
  GTest::gmock_main ${CMAKE_DL_LIBS})
add_dependencies(bad_assignors_test bad_plugins)
gtest_discover_tests(bad_assignors_test PROPERTIES LABELS unit)

file(READ "${PROJECT_SOURCE_DIR}/config/embedded.toml" embedded_toml)
file(WRITE "${CMAKE_CURRENT_BINARY_DIR}/open_fails.toml" "${embedded_toml}
[[plugin]]
name = \"bad\"
path = \"${root}/store_open_fails/store_open_fails.so\"
")
add_executable(running_plugins_test running_test.cpp)
target_link_libraries(running_plugins_test PRIVATE
  sockets_kit muster_warnings GTest::gmock_main)
add_dependencies(running_plugins_test bad_plugins)
gtest_discover_tests(running_plugins_test TEST_PREFIX "sockets." PROPERTIES
  LABELS sockets TIMEOUT 120)
