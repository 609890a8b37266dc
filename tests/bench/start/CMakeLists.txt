# The native tool that measures starts.
add_executable(start_time start_time.cpp)
target_link_libraries(start_time PRIVATE bench_client)
