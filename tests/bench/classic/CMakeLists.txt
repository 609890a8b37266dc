# Run by ../groups.sh.
add_executable(join_load join_load.cpp)
target_link_libraries(join_load PRIVATE bench_client)
