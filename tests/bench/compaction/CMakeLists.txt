# The native load tool of tests/bench/compaction.sh.
add_executable(compaction_load compaction_load.cpp)
target_link_libraries(compaction_load PRIVATE bench_client)
