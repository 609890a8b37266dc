# What uniform, range and spread share to look at racks: a library inside each of them, no plugin.
muster_plugin_library(assignor_racks placement.cpp rack_flow.cpp view_racks.cpp weight_sets.cpp)
target_link_libraries(assignor_racks PUBLIC muster::sdk)
