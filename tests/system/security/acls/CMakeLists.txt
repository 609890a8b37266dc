# Authorization: the evaluator, the gateway's copy of the ACLs, and the rights that each API needs.
muster_tests_of(muster embedded gateway)
add_executable(acls_test acls_test.cpp)
target_link_libraries(acls_test PRIVATE gateway_static muster::sdk_testing muster_warnings GTest::gmock_main)
gtest_discover_tests(acls_test TEST_PREFIX "unit." PROPERTIES LABELS unit)

add_executable(acl_verdicts acl_verdicts.cpp)
target_link_libraries(acl_verdicts PRIVATE muster_acls muster_warnings)
set(verdicts "${CMAKE_CURRENT_SOURCE_DIR}/verdicts.sh" $<TARGET_FILE:acl_verdicts>)
add_test(NAME acls.verdicts.recorded COMMAND ${verdicts} recorded)
set_tests_properties(acls.verdicts.recorded PROPERTIES LABELS unit)
add_test(NAME acls.verdicts.kafka COMMAND ${verdicts} 1 1000)
set_tests_properties(acls.verdicts.kafka PROPERTIES LABELS "full;security" SKIP_RETURN_CODE 77 TIMEOUT 600)

set(rights "${CMAKE_CURRENT_SOURCE_DIR}/rights.sh")
add_test(NAME acls.rights.embedded COMMAND "${rights}" embedded "${CMAKE_BINARY_DIR}")
add_test(NAME acls.hosts COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/host_acls_test.py")
add_test(NAME acls.asked COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/asked_test.py")
add_test(NAME acls.steering COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/steering_rights_test.py")
add_test(NAME acls.fields COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/own_fields_test.py")
set_tests_properties(acls.rights.embedded acls.hosts acls.asked acls.steering acls.fields PROPERTIES LABELS sockets TIMEOUT 300)
add_test(NAME acls.lost COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/lost_rights_test.py")
set_tests_properties(acls.lost PROPERTIES LABELS "full;security" TIMEOUT 600)
add_test(NAME acls.rights.gateway COMMAND "${rights}" gateway "${CMAKE_BINARY_DIR}")
add_test(NAME acls.rights.asked COMMAND "${rights}" asked "${CMAKE_BINARY_DIR}")
add_test(NAME acls.rights.kafka COMMAND "${rights}" kafka)
set_tests_properties(acls.rights.gateway acls.rights.asked acls.rights.kafka PROPERTIES
  LABELS "full;security" SKIP_RETURN_CODE 77 TIMEOUT 900)

set(asked "${CMAKE_CURRENT_SOURCE_DIR}/asked-kafka.sh")
add_test(NAME acls.asked.kafka-4.4 COMMAND "${asked}" 4.4.0 100)
add_test(NAME acls.asked.kafka-4.4.many COMMAND "${asked}" 4.4.0 1000)
add_test(NAME acls.asked.kafka-3.9 COMMAND "${asked}" 3.9.1 100)
set_tests_properties(acls.asked.kafka-4.4 acls.asked.kafka-4.4.many acls.asked.kafka-3.9 PROPERTIES
  LABELS "full;security" SKIP_RETURN_CODE 77 TIMEOUT 1800)

foreach(allows_everyone true false)
  add_test(NAME acls.documented.allow-everyone-${allows_everyone}
    COMMAND "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh" --secured
      --config allow.everyone.if.no.acl.found=${allows_everyone} 4.4.0 1
      ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/documented_rights_test.py" ${allows_everyone})
  set_tests_properties(acls.documented.allow-everyone-${allows_everyone} PROPERTIES
    LABELS "full;security" SKIP_RETURN_CODE 77 TIMEOUT 900)
endforeach()
# The tests of ./dev full compare Muster with Kafka's recorded results, which the first two of these confirm.
muster_rotate(acls.verdicts.kafka acls.rights.kafka acls.asked.kafka-4.4.many acls.documented.allow-everyone-true)
