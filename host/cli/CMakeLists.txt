# The command line. The only user of CLI11.
find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)

add_library(muster_host_cli STATIC
  cli.cpp config_commands.cpp group_commands.cpp group_reading.cpp group_report.cpp
  plugin_commands.cpp remote_scope.cpp text_table.cpp topic_commands.cpp topic_report.cpp
  group_assignor.cpp group_config.cpp client/client.cpp client/failure.cpp client/wire.cpp)
target_link_libraries(muster_host_cli
  PUBLIC muster_host_config muster_host_observe muster_host_plugins muster::protocol
  PRIVATE muster_host_service muster_warnings CLI11::CLI11 nlohmann_json::nlohmann_json)
target_compile_definitions(muster_host_cli PRIVATE MUSTER_VERSION="${PROJECT_VERSION}")
