# The tools for plugin authors: assignors without a host, the checks of the other kinds, and new projects.
muster_host_library(USES config dispatch observe plugins runtime service PRIVATE muster_client nlohmann_json::nlohmann_json)
# A seed gives the same simulation on processors with and without a fused multiply-add.
target_compile_options(muster_host_author PRIVATE -ffp-contract=off)

# The projects that `muster plugin new` writes. The files of sdk/templates are built in.
set(root "${PROJECT_SOURCE_DIR}/sdk/templates")
file(GLOB_RECURSE paths CONFIGURE_DEPENDS RELATIVE "${root}" "${root}/*")
list(FILTER paths INCLUDE REGEX /)
set(MUSTER_TEMPLATE_FILES "")
foreach(path IN LISTS paths)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${root}/${path}")
  file(READ "${root}/${path}" text)
  string(REGEX REPLACE "[.]in$" "" path "${path}")
  string(APPEND MUSTER_TEMPLATE_FILES "    {\"${path}\", R\"template(${text})template\"},\n")
endforeach()
configure_file(templates/template_files.cpp.in template_files.cpp @ONLY)
target_sources(muster_host_author PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/template_files.cpp")
target_compile_definitions(muster_host_author PRIVATE
  MUSTER_SDK_VERSION="${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}")
