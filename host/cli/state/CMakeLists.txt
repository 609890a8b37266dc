# `muster state export` and `import`. The file format is a library of its own, for its fuzzer.
add_library(muster_host_state_file STATIC state_file.cpp)
target_include_directories(muster_host_state_file PUBLIC "${PROJECT_SOURCE_DIR}/host")
target_link_libraries(muster_host_state_file PRIVATE muster::protocol muster_warnings)

add_library(muster_host_state STATIC offline_store.cpp state_export.cpp state_import.cpp)
target_link_libraries(muster_host_state
  PUBLIC muster_host_state_file muster_host_plugins PRIVATE muster_base muster_host_service muster_warnings)
target_link_libraries(muster_host_cli PRIVATE muster_host_state)
