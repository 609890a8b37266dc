# Subscriber lists, member patterns and weighted balancing. Linked into assignors; not a plugin.
muster_plugin_library(assignor_pools member_patterns.cpp pools.cpp subscribers.cpp)
target_link_libraries(assignor_pools PUBLIC muster::sdk PRIVATE muster_base)
