# The Kafka client of the load tools and of tests/differential.
add_library(bench_client STATIC kafka_client.cpp setting_up.cpp)
target_include_directories(bench_client PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(bench_client PUBLIC muster_protocol PRIVATE OpenSSL::SSL)
