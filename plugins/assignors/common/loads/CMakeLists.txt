# What `lag-aware` has in common for partitions and tasks. Linked into assignors; not a plugin.
muster_plugin_library(assignor_loads balancer.cpp)
target_link_libraries(assignor_loads PUBLIC assignor_pools)
