# The load tool of tests/bench/console.sh.
add_executable(console_load console_load.cpp ../growth/requests.cpp ../heartbeats/consumer_member.cpp)
target_link_libraries(console_load PRIVATE bench_client)
