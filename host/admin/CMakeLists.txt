# The admin plane: the HTTP listener, the API, the console, and the operations on groups that the commands share.
muster_host_library(USES config dispatch net observe plugins runtime service
  PUBLIC nlohmann_json::nlohmann_json PRIVATE record_codecs Boost::headers Boost::url Threads::Threads)

# The files that it serves.
set(root "${CMAKE_CURRENT_SOURCE_DIR}")
set(patterns css html js mjs svg txt)
list(TRANSFORM patterns PREPEND "${root}/console/*.")
file(GLOB_RECURSE files CONFIGURE_DEPENDS RELATIVE "${root}" ${patterns})
list(APPEND files api/openapi.yaml)
list(JOIN files "," file_list)
list(TRANSFORM files PREPEND "${root}/")
add_custom_command(OUTPUT embedded_files.cpp
  COMMAND "${CMAKE_COMMAND}" "-DROOT=${root}" "-DFILES=${file_list}" -DOUTPUT=embedded_files.cpp
    -P "${CMAKE_CURRENT_SOURCE_DIR}/api/embed_files.cmake"
  DEPENDS ${files} api/embed_files.cmake VERBATIM)
target_sources(muster_host_admin PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/embedded_files.cpp")
