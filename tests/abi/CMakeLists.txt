# The border: layout, headers, doors, the C++ layer, and the installed SDK. Label abi.

# Most plugin authors use the product's compiler, so the SDK's headers must suit it.
muster_compile_with(product)

# Compiling is the test.
add_library(abi_layout OBJECT layout_0_1.c layout_timestamp_age.c layout_upstream.c)
target_sources(abi_layout PRIVATE layout_0_3.c layout_0_4.c layout_0_5.c layout_0_6.c layout_0_7.c layout_0_8.c layout_0_9.c layout_0_10.c layout_0_11.c layout_0_12.c layout_api_keys.c layout_io.c layout_storage.c)
target_link_libraries(abi_layout PRIVATE muster::sdk muster_warnings)

# Every header alone: the C ones as C11 and C++20, the layer as C++20.
function(abi_header_alone header language)
  string(MAKE_C_IDENTIFIER "${header}" name)
  set(source "${CMAKE_CURRENT_BINARY_DIR}/alone/${name}.${language}")
  file(CONFIGURE OUTPUT "${source}" CONTENT "#include <muster/${header}>\nint abi_${name};\n")
  set_property(GLOBAL APPEND PROPERTY ABI_HEADERS_ALONE "${source}")
endfunction()
file(GLOB headers CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/sdk/include/muster"
  "${PROJECT_SOURCE_DIR}/sdk/include/muster/*/*")
foreach(header IN LISTS headers)
  if(header MATCHES "[.]h$")
    abi_header_alone("${header}" c)
  endif()
  abi_header_alone("${header}" cpp)
endforeach()
get_property(sources GLOBAL PROPERTY ABI_HEADERS_ALONE)
add_library(abi_headers_alone OBJECT ${sources})
set_target_properties(abi_headers_alone PROPERTIES
  CXX_STANDARD 20 C_STANDARD 11 C_EXTENSIONS OFF UNITY_BUILD OFF)
target_link_libraries(abi_headers_alone PRIVATE muster::sdk muster_warnings)

# Doors. The broken fixtures show that the two checks can fail.
add_executable(abi_entry_is_pure entry_is_pure.c)
target_link_libraries(abi_entry_is_pure PRIVATE muster::sdk muster_warnings ${CMAKE_DL_LIBS})
function(abi_door name file)
  add_test(NAME abi.one_symbol.${name}
    COMMAND "${CMAKE_COMMAND}" -D "NM=${CMAKE_NM}" -D "PLUGIN=${file}"
      -P "${CMAKE_CURRENT_SOURCE_DIR}/one_symbol.cmake")
  add_test(NAME abi.entry_is_pure.${name} COMMAND abi_entry_is_pure "${file}")
  set_tests_properties(abi.one_symbol.${name} abi.entry_is_pure.${name} PROPERTIES LABELS abi)
endfunction()
get_property(plugins GLOBAL PROPERTY MUSTER_PLUGINS)
foreach(plugin IN LISTS plugins)
  abi_door(${plugin} "$<TARGET_FILE:${plugin}>")
endforeach()
set(broken "${CMAKE_BINARY_DIR}/bad_plugins")
abi_door(no_entry "${broken}/no_entry/no_entry.so")
abi_door(entry_changes "${broken}/entry_changes/entry_changes.so")
abi_door(other_major "${broken}/other_major/other_major.so")
set_tests_properties(abi.one_symbol.no_entry PROPERTIES
  PASS_REGULAR_EXPRESSION "exports:.*muster_plugin_entrance")
set_tests_properties(abi.entry_is_pure.no_entry PROPERTIES PASS_REGULAR_EXPRESSION "no entry")
set_tests_properties(abi.entry_is_pure.entry_changes PROPERTIES
  PASS_REGULAR_EXPRESSION "says something else at another call")
set_tests_properties(abi.entry_is_pure.other_major PROPERTIES
  PASS_REGULAR_EXPRESSION "serves another major")

# Whoever forgets something at the door is told so when the plugin is built.
add_test(NAME abi.manifest_of_an_entry_without_an_id
  COMMAND muster_sdk_manifest "${broken}/null_id/null_id.so" "${CMAKE_CURRENT_BINARY_DIR}/x.toml")
set_tests_properties(abi.manifest_of_an_entry_without_an_id PROPERTIES LABELS abi
  PASS_REGULAR_EXPRESSION "null_id.so does not provide an id")

add_executable(abi_layer_test
  answers_test.cpp assignor_extras_test.cpp assignor_rig_test.cpp barrier_test.cpp decision_test.cpp facet_test.cpp
  host_test.cpp keys_test.cpp needed_minor_test.cpp options_test.cpp run_output_test.cpp share_assignor_test.cpp share_view_builder_test.cpp tables_test.cpp task_assignor_rig_test.cpp
  task_assignor_test.cpp task_view_builder_test.cpp types_test.cpp view_builder_test.cpp)
target_link_libraries(abi_layer_test PRIVATE
  muster::sdk_testing muster_test_support muster_warnings GTest::gtest_main ${CMAKE_DL_LIBS})
add_dependencies(abi_layer_test bad_plugins)
gtest_discover_tests(abi_layer_test TEST_PREFIX abi. PROPERTIES LABELS abi)

# Installs the SDK into a scratch folder and builds strangers' projects against it alone.
add_test(NAME sdk.installed
  COMMAND "${CMAKE_COMMAND}" -D "BUILD=${CMAKE_BINARY_DIR}" -D "SOURCE=${PROJECT_SOURCE_DIR}"
    -D "SCRATCH=${CMAKE_CURRENT_BINARY_DIR}/installed" -D "GENERATOR=${CMAKE_GENERATOR}"
    -D "CC=${CMAKE_C_COMPILER}" -D "CXX=${CMAKE_CXX_COMPILER}" -D "NM=${CMAKE_NM}"
    -P "${CMAKE_CURRENT_SOURCE_DIR}/installed.cmake")
set_tests_properties(sdk.installed PROPERTIES LABELS abi TIMEOUT 300)

# The tables against the last release's. The layout test holds the places, this the types too.
add_test(NAME abi.abidiff
  COMMAND "${CMAKE_COMMAND}" -D "CC=${CMAKE_C_COMPILER}"
    -D "HEADERS=${PROJECT_SOURCE_DIR}/sdk/include" -D "SOURCE=${CMAKE_CURRENT_SOURCE_DIR}"
    -D "SCRATCH=${CMAKE_CURRENT_BINARY_DIR}/abidiff" -P "${CMAKE_CURRENT_SOURCE_DIR}/abidiff.cmake")
set_tests_properties(abi.abidiff PROPERTIES LABELS abi SKIP_REGULAR_EXPRESSION "SKIPPED")
