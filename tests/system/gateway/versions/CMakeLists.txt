# Old and unknown request versions through the gateway.
muster_tests_of(muster embedded)

set(versions ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/versions_test.py")
set(with_kafka "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh")
add_test(NAME gateway.versions COMMAND ${versions} Offers Refusals)
set_tests_properties(gateway.versions PROPERTIES LABELS "sockets;gateway" TIMEOUT 600)

add_test(NAME gateway.versions.3.9.1 COMMAND "${with_kafka}" 3.9.1 1 ${versions} Offers OldVersions)
add_test(NAME gateway.versions.4.4.0 COMMAND "${with_kafka}" 4.4.0 1 ${versions} Offers Refusals)
add_test(NAME gateway.old-clients COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/with-old-clients.sh"
  "${with_kafka}" 3.9.1 1 ${versions} OldClients)
set_tests_properties(gateway.versions.3.9.1 gateway.versions.4.4.0 gateway.old-clients PROPERTIES
  LABELS "full;gateway" TIMEOUT 1200 SKIP_RETURN_CODE 77)
