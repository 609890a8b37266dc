# Run by ../share.sh.
add_executable(share_load share_load.cpp load.cpp member.cpp)
target_link_libraries(share_load PRIVATE bench_client)
