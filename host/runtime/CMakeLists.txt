# The runtime's core: no socket, thread, clock or random of its own.
find_path(XXHASH_INCLUDE xxhash.h REQUIRED)
find_library(XXHASH_LIBRARY xxhash REQUIRED)
add_library(muster_host_runtime STATIC
  decision.cpp group_directory.cpp life.cpp metadata.cpp offload.cpp plugin_call.cpp protocol_set.cpp
  shard_commit.cpp shard_context.cpp shard_decide.cpp shard_effects.cpp shard_load.cpp shard_mirror.cpp
  shard_offload.cpp shard_queue.cpp shard_reading.cpp space.cpp stored_request.cpp topic_hash.cpp tracked_clock.cpp)
target_include_directories(muster_host_runtime PUBLIC "${PROJECT_SOURCE_DIR}/host")
target_link_libraries(muster_host_runtime PUBLIC muster_host_history muster_sdk muster_protocol PRIVATE "${XXHASH_LIBRARY}" muster_warnings)
