# Reads and changes groups with Kafka's requests, for the command line and the admin API.
find_package(nlohmann_json REQUIRED)

file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_library(muster_host_inspect STATIC ${sources})
target_link_libraries(muster_host_inspect PUBLIC muster_host_config muster_client muster::protocol
  PRIVATE muster_warnings nlohmann_json::nlohmann_json)
