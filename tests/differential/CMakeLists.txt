# Scripts of streams groups, lived through by two servers and compared. The command asks a server over the wire
# (compare.sh); the library asks whatever is behind server.hpp. Label unit: what needs no server.
add_library(muster_scripts STATIC
  compare.cpp fields.cpp generate.cpp generator_steps.cpp model_client.cpp promises.cpp renaming.cpp requests.cpp run.cpp
  server_options.cpp topologies.cpp transcript.cpp transcript_file.cpp)
target_link_libraries(muster_scripts PUBLIC muster::protocol muster_test_support PRIVATE muster_warnings ZLIB::ZLIB)
set_target_properties(muster_scripts PROPERTIES MUSTER_OPTIMIZE 1)

add_executable(streams_scripts main.cpp wire_server.cpp)
target_link_libraries(streams_scripts PRIVATE bench_client muster_scripts muster_warnings)

add_executable(scripts_test
  compare_test.cpp generate_test.cpp model_client_test.cpp promises_test.cpp renaming_test.cpp run_test.cpp
  transcript_test.cpp)
target_link_libraries(scripts_test PRIVATE muster_scripts muster_warnings GTest::gmock_main)
gtest_discover_tests(scripts_test TEST_PREFIX "scripts." PROPERTIES LABELS unit)

# What Kafka 4.4.0 was recorded with: the first of it over the wire, and all of it in simulation.
muster_tests_of(muster embedded streams sticky)
add_test(NAME scripts.wire COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/../with-muster.sh" --build "${CMAKE_BINARY_DIR}"
  --config "${PROJECT_SOURCE_DIR}/config/kafka-defaults.toml" --set streams.topology.updates=kafka
  --set streams.topology.descriptions=none --set group.streams.num.warmup.replicas=0
  "${CMAKE_CURRENT_SOURCE_DIR}/recorded.sh" $<TARGET_FILE:streams_scripts> {} 40)
set_tests_properties(scripts.wire PROPERTIES LABELS sockets TIMEOUT 120)

muster_tests_of(muster_simulated_host)
add_executable(sim_scripts_test sim_scripts_test.cpp sim_server.cpp)
target_link_libraries(sim_scripts_test PRIVATE
  muster_scripts muster_simulated_host muster_warnings GTest::gtest)
gtest_discover_tests(sim_scripts_test TEST_PREFIX "scripts." PROPERTIES LABELS simulation TIMEOUT 300)
add_test(NAME scripts.soak COMMAND sim_scripts_test --soak {seed})
set_tests_properties(scripts.soak PROPERTIES LABELS soak)
