# What all tests share: headers, under their path in tests/, and the locations of files.
add_library(muster_test_support STATIC paths.cpp)
target_include_directories(muster_test_support PUBLIC "${PROJECT_SOURCE_DIR}/tests")
target_compile_definitions(muster_test_support PRIVATE
  MUSTER_SOURCE_DIR="${PROJECT_SOURCE_DIR}" MUSTER_BUILD_DIR="${CMAKE_BINARY_DIR}")

# For tests that link the classes of several plugins. They call none of the plugins' entry points.
add_library(muster_several_plugins INTERFACE)
target_link_options(muster_several_plugins INTERFACE LINKER:--allow-multiple-definition)

# Replaces operator new, to count allocations.
add_library(muster_test_allocations OBJECT allocations.cpp)
target_link_libraries(muster_test_allocations PRIVATE muster_test_support muster_warnings)

add_library(muster_test_door OBJECT door.cpp)
target_link_libraries(muster_test_door PRIVATE muster::sdk muster_test_support muster_warnings GTest::gtest)

# What several tests of the host share: a world that is run by hand, and a protocol that does what a test says.
add_library(muster_test_world STATIC script_protocol.cpp)
target_link_libraries(muster_test_world PUBLIC muster_host_dispatch muster_test_support PRIVATE muster_warnings)

# muster_doors_of(TEST PLUGIN): the test links the plugin in, and knows where the built one lies.
function(muster_doors_of test plugin)
  configure_file("${CMAKE_CURRENT_FUNCTION_LIST_DIR}/plugin_file.cpp.in" ${test}_plugin_file.cpp @ONLY)
  target_sources(${test} PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/${test}_plugin_file.cpp")
  target_link_libraries(${test} PRIVATE muster_test_door ${plugin}_static muster_test_support ${CMAKE_DL_LIBS})
  add_dependencies(${test} ${plugin})
endfunction()

set_target_properties(muster_test_world PROPERTIES MUSTER_OPTIMIZE 1)

# The rules by which hosts step aside, without the rest of host/service.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/host/service/linkage/*.cpp")
add_library(muster_linkage STATIC ${sources})
target_include_directories(muster_linkage PUBLIC "${PROJECT_SOURCE_DIR}/host")
target_link_libraries(muster_linkage PUBLIC muster_host_dispatch PRIVATE muster_warnings)
