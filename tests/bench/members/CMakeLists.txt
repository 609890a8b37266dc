# The native load tool of memory.
add_executable(member_load member_load.cpp)
target_link_libraries(member_load PRIVATE bench_client)
