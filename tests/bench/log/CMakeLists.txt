# The native load tool of the log.
add_executable(log_load log_load.cpp)
target_link_libraries(log_load PRIVATE bench_client)
