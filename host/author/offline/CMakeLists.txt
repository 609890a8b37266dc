# Runs assignors without a host: for `muster assign` and `muster plugin check`.
find_package(nlohmann_json REQUIRED)

# Groups as data: the file format, the steps, the views, and generated groups. It runs no plugin.
add_library(muster_host_group_file STATIC
  generator.cpp group.cpp group_reader.cpp group_view.cpp group_writer.cpp json_input.cpp shrinker.cpp)
target_link_libraries(muster_host_group_file
  PUBLIC muster_host_runtime PRIVATE muster_host_config muster_warnings nlohmann_json::nlohmann_json)

add_library(muster_host_offline STATIC assignor_check.cpp plugin_file.cpp runner.cpp trial.cpp)
target_link_libraries(muster_host_offline
  PUBLIC muster_host_group_file muster_host_plugins PRIVATE muster_host_observe muster_warnings)
target_link_libraries(muster_host_cli PRIVATE muster_host_offline)
