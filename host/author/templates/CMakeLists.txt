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
configure_file(template_files.cpp.in template_files.cpp @ONLY)

add_library(muster_host_templates STATIC
  project.cpp project_name.cpp sdk_source.cpp "${CMAKE_CURRENT_BINARY_DIR}/template_files.cpp")
target_include_directories(muster_host_templates PUBLIC "${PROJECT_SOURCE_DIR}/host")
target_link_libraries(muster_host_templates PRIVATE muster_warnings)
target_compile_definitions(muster_host_templates PRIVATE
  MUSTER_SDK_VERSION="${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}")
target_link_libraries(muster_host_cli PRIVATE muster_host_templates)
