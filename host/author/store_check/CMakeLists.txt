# The checks of a store against its contract, for `muster plugin check`.
add_library(muster_host_store_check STATIC
  child.cpp commit_checks.cpp record_checks.cpp restart_checks.cpp shard_model.cpp store_check.cpp
  store_driver.cpp)
target_link_libraries(muster_host_store_check PUBLIC muster_host_plugins PRIVATE muster_warnings)
target_link_libraries(muster_host_cli PRIVATE muster_host_store_check)
