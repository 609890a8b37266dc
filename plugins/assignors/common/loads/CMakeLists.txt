# What `lag-aware` has in common for partitions and tasks. Linked into assignors; not a plugin.
muster_plugin_library(assignor_loads board.cpp by_progress.cpp by_rate.cpp diagnosis.cpp memo.cpp relief.cpp)
target_link_libraries(assignor_loads PUBLIC assignor_pools muster_base)
