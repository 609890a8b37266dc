# What the task assignors share: a library inside each of them, no plugin.
muster_plugin_library(assignor_tasks
  actives.cpp candidates.cpp order.cpp placement.cpp places.cpp rack_aware.cpp rolling.cpp spread.cpp standbys.cpp sticky_standbys.cpp view_group.cpp)
target_link_libraries(assignor_tasks PUBLIC muster::sdk PRIVATE muster::protocol)
