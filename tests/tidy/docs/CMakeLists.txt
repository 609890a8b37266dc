# Checks that docs/options.md matches the declarations, that docs/abi-reference.md covers the headers
# and that Markdown links resolve.
add_test(NAME docs.links
  COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/links.py" "${PROJECT_SOURCE_DIR}")
add_test(NAME docs.tools COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/tools_test.py")
add_test(NAME docs.abi_reference
  COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/abi_reference.py" "${PROJECT_SOURCE_DIR}")
add_test(NAME docs.abi_reference_tool
  COMMAND python3 -B "${CMAKE_CURRENT_SOURCE_DIR}/abi_reference_test.py")
add_test(NAME docs.pictures COMMAND python3 "${CMAKE_CURRENT_SOURCE_DIR}/pictures.py" --check)
set_tests_properties(docs.links docs.tools docs.abi_reference docs.abi_reference_tool docs.pictures PROPERTIES LABELS "unit;tree")
add_test(NAME docs.site COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/site.sh" build)
set_tests_properties(docs.site PROPERTIES LABELS "full;tree" TIMEOUT 600)

# The option tables need the host and every plugin, which a partial build lacks.
if(MUSTER_ONLY)
  return()
endif()
add_executable(host_declarations host_declarations.cpp)
target_link_libraries(host_declarations PRIVATE muster_host_config muster_warnings)
add_test(NAME docs.options COMMAND python3
  "${CMAKE_CURRENT_SOURCE_DIR}/option_tables.py" "${PROJECT_BINARY_DIR}" --check)
set_tests_properties(docs.options PROPERTIES LABELS "unit;tree")
