# A load tool of tests/bench/streams.sh.
add_executable(target_load
  target_load.cpp)
target_link_libraries(target_load PRIVATE bench_streams_member)
