# The rebalance history of a shard's groups, and the service that fills it.
add_library(muster_host_history STATIC history.cpp recorder.cpp)
target_include_directories(muster_host_history PUBLIC "${PROJECT_SOURCE_DIR}/host")
target_link_libraries(muster_host_history PUBLIC muster_sdk muster_protocol PRIVATE muster_warnings)
