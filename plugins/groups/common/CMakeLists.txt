# What the group protocols share: a library inside each of them, no plugin.
muster_plugin_library(group_common assignor_choice.cpp assignor_requests.cpp comparison.cpp digest.cpp
  dry_run_options.cpp preview_response.cpp
  group_settings.cpp history.cpp keys.cpp measurements.cpp metadata_hash.cpp partition_view.cpp provenance.cpp
  member_tags.cpp member_timing.cpp pauses.cpp scheduler.cpp subscriptions.cpp
  classic_answers.cpp classic_records.cpp classic_requests.cpp embedded_protocol.cpp
  assignment_info.cpp subscription_info.cpp blockers.cpp
  steering/drains.cpp steering/live_reset.cpp steering/requests.cpp steering/response.cpp
  steering/skip.cpp steering/start_lookup.cpp steering/state.cpp steering/steerer.cpp
  steering/unowned.cpp)
target_link_libraries(group_common PUBLIC muster::sdk muster::protocol muster_base assignor_pools)
target_include_directories(group_common SYSTEM PUBLIC "${MUSTER_xxhash_INCLUDE}")
