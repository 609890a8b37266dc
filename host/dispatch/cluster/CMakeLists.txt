# Forwarding between the hosts of a deployment: no socket, thread or clock of its own.
add_library(muster_host_cluster STATIC accepted_link.cpp link.cpp link_messages.cpp peer.cpp router.cpp routes.cpp)
target_link_libraries(muster_host_cluster PUBLIC muster_host_dispatch PRIVATE muster_warnings)
