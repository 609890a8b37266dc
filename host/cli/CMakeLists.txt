# The command line. The only user of CLI11.
find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)

file(GLOB sources CONFIGURE_DEPENDS *.cpp client/*.cpp)
add_library(muster_host_cli STATIC ${sources})
target_link_libraries(muster_host_cli
  PUBLIC muster_host_config muster_host_inspect muster_host_observe muster_host_plugins muster_client muster::protocol
  PRIVATE muster_host_service muster_warnings CLI11::CLI11 nlohmann_json::nlohmann_json)
target_compile_definitions(muster_host_cli PRIVATE MUSTER_VERSION="${PROJECT_VERSION}")
