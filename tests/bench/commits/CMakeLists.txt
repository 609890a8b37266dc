# Run by ../groups.sh.
add_executable(commit_load commit_load.cpp)
target_link_libraries(commit_load PRIVATE bench_client)
