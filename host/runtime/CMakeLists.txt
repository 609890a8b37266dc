# Shards, their assignor jobs and their history: no socket, thread, clock or random of its own.
muster_host_library(PRIVATE external::xxhash)
