# Reads and changes groups with Kafka's requests, for the command line and the admin API.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_library(muster_host_inspect STATIC ${sources})
target_link_libraries(muster_host_inspect PUBLIC muster_host_config muster_client muster::protocol PRIVATE muster_warnings)
