# What a plugin is built against. Header-only; installs alone (component sdk) as muster_sdk.
add_library(muster_sdk INTERFACE)
add_library(muster::sdk ALIAS muster_sdk)
target_include_directories(muster_sdk INTERFACE "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
set_target_properties(muster_sdk PROPERTIES EXPORT_NAME sdk)

# The plugins of this tree are built by the very function that the package installs.
include(cmake/muster_sdk-functions.cmake)

# Fakes and checks for a plugin author's own tests; the tables are those of the border.
add_library(muster_sdk_testing INTERFACE)
add_library(muster::sdk_testing ALIAS muster_sdk_testing)
target_include_directories(muster_sdk_testing INTERFACE
  "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/testing/include>")
target_link_libraries(muster_sdk_testing INTERFACE muster_sdk)
target_compile_features(muster_sdk_testing INTERFACE cxx_std_20)
set_target_properties(muster_sdk_testing PROPERTIES EXPORT_NAME sdk_testing)

if(NOT PROJECT_NAME STREQUAL "muster" OR NOT PROJECT_IS_TOP_LEVEL)
  # In another project, the headers are system headers, as when installed, and nothing is installed.
  set_target_properties(muster_sdk muster_sdk_testing PROPERTIES SYSTEM ON)
  return()
endif()

add_subdirectory(base)
add_subdirectory(java)

# cmake --install BUILD --component sdk: nothing has to be built for it.
set(package "${CMAKE_INSTALL_DATADIR}/cmake/muster_sdk")
install(DIRECTORY include/muster testing/include/muster
  DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" COMPONENT sdk)
install(DIRECTORY examples DESTINATION "${CMAKE_INSTALL_DATADIR}/muster_sdk" COMPONENT sdk
  PATTERN target EXCLUDE)
install(DIRECTORY rust DESTINATION "${CMAKE_INSTALL_DATADIR}/muster_sdk" COMPONENT sdk
  FILES_MATCHING PATTERN Cargo.toml PATTERN README.md PATTERN *.rs REGEX "/rust/(target|tests)$" EXCLUDE)
install(TARGETS muster_sdk muster_sdk_testing EXPORT muster_sdk COMPONENT sdk
  INCLUDES DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}")
install(EXPORT muster_sdk FILE muster_sdk-targets.cmake NAMESPACE muster::
  DESTINATION "${package}" COMPONENT sdk)

# The build tree is a prefix too, so that `muster plugin new` and find_package need no installation.
set(in_build "${PROJECT_BINARY_DIR}/share/cmake/muster_sdk")
write_basic_package_version_file("${in_build}/muster_sdk-config-version.cmake"
  COMPATIBILITY SameMajorVersion ARCH_INDEPENDENT)
install(FILES "${in_build}/muster_sdk-config-version.cmake" DESTINATION "${package}" COMPONENT sdk)
export(EXPORT muster_sdk FILE "${in_build}/muster_sdk-targets.cmake" NAMESPACE muster::)
foreach(file muster_sdk-config.cmake muster_sdk-functions.cmake manifest.c plugin.map)
  install(FILES cmake/${file} DESTINATION "${package}" COMPONENT sdk)
  configure_file(cmake/${file} "${in_build}/${file}" COPYONLY)
endforeach()
file(MAKE_DIRECTORY "${PROJECT_BINARY_DIR}/share/muster_sdk")
file(CREATE_LINK "${CMAKE_CURRENT_SOURCE_DIR}/rust" "${PROJECT_BINARY_DIR}/share/muster_sdk/rust" SYMBOLIC)
