# The load tool of tests/bench/growth.sh.
add_executable(growth_load growth_load.cpp requests.cpp)
target_link_libraries(growth_load PRIVATE bench_client)
