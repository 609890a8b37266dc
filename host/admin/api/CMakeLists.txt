# The routes of the admin API, and the files that it serves.
find_package(nlohmann_json REQUIRED)

# A library of its own, so that a change to the console recompiles one small file.
set(root "${PROJECT_SOURCE_DIR}/host/admin")
set(patterns css html js svg txt)
list(TRANSFORM patterns PREPEND "${root}/console/*.")
file(GLOB_RECURSE files CONFIGURE_DEPENDS RELATIVE "${root}" ${patterns})
list(APPEND files api/openapi.yaml)
list(JOIN files "," file_list)
list(TRANSFORM files PREPEND "${root}/")
add_custom_command(OUTPUT embedded_files.cpp
  COMMAND "${CMAKE_COMMAND}" "-DROOT=${root}" "-DFILES=${file_list}" -DOUTPUT=embedded_files.cpp
    -P "${CMAKE_CURRENT_SOURCE_DIR}/embed_files.cmake"
  DEPENDS ${files} embed_files.cmake VERBATIM)
add_library(muster_host_embedded_files STATIC "${CMAKE_CURRENT_BINARY_DIR}/embedded_files.cpp")
target_include_directories(muster_host_embedded_files PRIVATE "${PROJECT_SOURCE_DIR}/host")

file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_library(muster_host_api STATIC ${sources})
target_link_libraries(muster_host_api
  PUBLIC muster_host_inspect muster_host_observe muster_host_plugins muster_host_runtime nlohmann_json::nlohmann_json
  PRIVATE muster_host_dispatch muster_host_embedded_files muster_warnings)
