# The load tool of gateway.sh.
add_executable(gateway_load gateway_load.cpp ../heartbeats/consumer_member.cpp)
target_link_libraries(gateway_load PRIVATE bench_client muster_warnings)
