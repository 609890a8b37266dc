# Routing, checks and responses, shared with the plugin in upstream/.
muster_plugin_library(offsets_common answers.cpp bodies.cpp checks.cpp commit_check.cpp refusals.cpp
  steering_notices.cpp unfetched_resets.cpp)
target_link_libraries(offsets_common PUBLIC muster::sdk muster::protocol muster_base)
target_include_directories(offsets_common PUBLIC "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}>")

muster_add_plugin(offsets ID org.muster.offsets VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES
    committed_offsets.cpp delete_groups.cpp describe_groups.cpp list_groups.cpp offset_commit.cpp
    offset_delete.cpp offset_fetch.cpp offsets_protocol.cpp offsets_shard.cpp plugin.cpp
    records.cpp sweep.cpp
    transactions/commit.cpp transactions/markers.cpp transactions/state.cpp
    transactions/state_records.cpp
  LIBRARIES offsets_common)
