# Kafka's ACLs and their evaluation: a library that the brokers link, no plugin.
muster_plugin_library(muster_acls authorizer.cpp binding.cpp hosts.cpp)
target_link_libraries(muster_acls PUBLIC muster::sdk muster_base)
