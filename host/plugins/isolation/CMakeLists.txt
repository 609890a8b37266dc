# Assignors in child processes: both the host's side and the child's.
add_library(muster_host_isolation STATIC
  channel.cpp child_main.cpp child_pool.cpp child_process.cpp isolation.cpp payloads.cpp
  service_client.cpp service_server.cpp shared_view.cpp supervised_child.cpp)
target_link_libraries(muster_host_isolation PUBLIC muster_host_runtime PRIVATE muster_warnings)
