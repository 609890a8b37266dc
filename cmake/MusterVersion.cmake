# How the version reaches the CMake packages and the program. See docs/decisions/versions.md.

include(CMakePackageConfigHelpers)

# muster_version_source(TARGET TEMPLATE): adds a source in which @VERSION@ and @COMMIT@ are replaced.
# Every build looks up the commit, and compiles this one file if it has changed.
function(muster_version_source target template)
  cmake_path(GET template STEM LAST_ONLY name)
  set(source "${CMAKE_CURRENT_BINARY_DIR}/${name}")
  add_custom_target(${target}_version
    COMMAND "${CMAKE_COMMAND}" "-DROOT=${PROJECT_SOURCE_DIR}" "-DVERSION=${PROJECT_VERSION}"
      "-DTEMPLATE=${CMAKE_CURRENT_SOURCE_DIR}/${template}" "-DOUTPUT=${source}"
      -P "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/write_version.cmake"
    BYPRODUCTS "${source}" COMMENT "Looking up the commit" VERBATIM)
  add_dependencies(${target} ${target}_version)
  target_sources(${target} PRIVATE "${source}")
  set_source_files_properties("${source}" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()
