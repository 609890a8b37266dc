# The load tool and the echo server of tests/bench/heartbeats.sh.
add_library(bench_streams_member STATIC streams_member.cpp)
target_link_libraries(bench_streams_member PUBLIC bench_client)
add_executable(heartbeat_load
  heartbeat_load.cpp consumer_member.cpp)
target_link_libraries(heartbeat_load PRIVATE bench_streams_member)
add_executable(echo_server echo_server.cpp)
