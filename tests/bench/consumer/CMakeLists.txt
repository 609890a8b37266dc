# Not built by default: ninja consumer_bench.
find_package(benchmark QUIET)
if(NOT benchmark_FOUND)
  return()
endif()
muster_tests_of(consumer)

add_executable(consumer_bench EXCLUDE_FROM_ALL bench_shard.cpp consumer_bench.cpp)
target_include_directories(consumer_bench PRIVATE "${PROJECT_SOURCE_DIR}/host")
target_link_libraries(consumer_bench PRIVATE
  muster::sdk_testing muster::protocol consumer_static benchmark::benchmark_main muster_warnings)
