# Shards, their assignor jobs and their history: no socket, thread, clock or random of its own.
muster_host_library(PRIVATE external::xxhash)
# A request passes through both folders, so a unity build compiles them as one file.
file(GLOB parts shard/*.cpp)
set_source_files_properties(${parts} PROPERTIES UNITY_GROUP runtime)
