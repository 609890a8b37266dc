# The native load tool of tests/bench/cluster.sh.
add_executable(failover_load failover_load.cpp)
target_link_libraries(failover_load PRIVATE bench_client)
