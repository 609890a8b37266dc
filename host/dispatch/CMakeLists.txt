# From a request to whoever answers it.
add_library(muster_host_dispatch STATIC
  api_table.cpp api_versions.cpp broker_answer.cpp call_service.cpp configs.cpp configs_alter.cpp configs_context.cpp
  configs_describe.cpp configs_list.cpp configs_records.cpp configs_route.cpp coordinator_kinds.cpp
  declared_coordinators.cpp dispatcher.cpp dispatcher_built_in.cpp fanout.cpp features.cpp features_update.cpp
  find_coordinator.cpp inspect_groups.cpp mirror_hint.cpp mirror_topics.cpp moved_apis.cpp own_protocol.cpp
  paced_parts.cpp request_limits.cpp route_parts.cpp sasl.cpp
  shard_call.cpp slow_requests.cpp)
target_include_directories(muster_host_dispatch PUBLIC "${PROJECT_SOURCE_DIR}/host")
target_link_libraries(muster_host_dispatch PUBLIC muster_host_runtime muster_host_config PRIVATE muster_warnings)
# Its callbacks have the same names as those of configs.cpp.
set_source_files_properties(features.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
