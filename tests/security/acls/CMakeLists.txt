# Authorization: the evaluator, the gateway's copy of the ACLs, and the rights that each API needs.
set(gateway "${PROJECT_SOURCE_DIR}/plugins/brokers/gateway")
add_executable(acls_test acls_test.cpp "${gateway}/acls/survey.cpp" "${gateway}/acls/upstream_acls.cpp")
target_include_directories(acls_test PRIVATE "${gateway}" "${PROJECT_SOURCE_DIR}/client/include")
target_link_libraries(acls_test PRIVATE muster_acls muster::protocol muster::sdk_testing muster_warnings GTest::gmock_main)
gtest_discover_tests(acls_test TEST_PREFIX "unit." PROPERTIES LABELS unit)

add_executable(acl_verdicts acl_verdicts.cpp)
target_link_libraries(acl_verdicts PRIVATE muster_acls muster_warnings)
set(verdicts "${CMAKE_CURRENT_SOURCE_DIR}/verdicts.sh" $<TARGET_FILE:acl_verdicts>)
add_test(NAME acls.verdicts.recorded COMMAND ${verdicts} recorded)
set_tests_properties(acls.verdicts.recorded PROPERTIES LABELS unit)
add_test(NAME acls.verdicts.kafka COMMAND ${verdicts} 1 1000)
set_tests_properties(acls.verdicts.kafka PROPERTIES LABELS "full;security" SKIP_RETURN_CODE 77 TIMEOUT 600)
