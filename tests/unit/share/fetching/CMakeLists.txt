muster_tests_of(share)
# The simulation and the fuzz target have their logs from it, too.
add_library(share_fake_broker STATIC fake_broker.cpp letter_topics.cpp)
target_link_libraries(share_fake_broker PUBLIC muster::sdk_testing muster::protocol PRIVATE muster_warnings)
set_target_properties(share_fake_broker PROPERTIES UNITY_BUILD OFF)
add_library(share_fetch_rig STATIC share_rig.cpp)
target_link_libraries(share_fetch_rig
  PUBLIC share_fake_broker share_static muster_test_support GTest::gtest PRIVATE muster_warnings)

add_executable(share_fetch_test
  acknowledging_test.cpp answer_test.cpp dead_letters_test.cpp fetching_test.cpp notes_test.cpp outboxes_test.cpp read_batches_test.cpp reset_policy_test.cpp session_test.cpp sessions_test.cpp
  metrics_test.cpp source_records_test.cpp upstream_test.cpp report_test.cpp
  queue_fixture.cpp key_order_test.cpp key_order_model_test.cpp retry_delay_test.cpp)
target_link_libraries(share_fetch_test PRIVATE
  share_fetch_rig record_codecs muster_warnings GTest::gmock_main ZLIB::ZLIB)
muster_doors_of(share_fetch_test share)
gtest_discover_tests(share_fetch_test TEST_PREFIX "unit." PROPERTIES LABELS unit)
