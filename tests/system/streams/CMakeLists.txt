# Deployments of Kafka Streams applications.
add_test(NAME streams.deployments COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/deployments_test.py")
set_tests_properties(streams.deployments PROPERTIES LABELS streams TIMEOUT 300)
add_test(NAME streams.edits COMMAND "${CMAKE_SOURCE_DIR}/tests/with-muster.sh" --build "${CMAKE_BINARY_DIR}" --set group.streams.max.session.timeout.ms=600000
  "${CMAKE_SOURCE_DIR}/tests/clients/run-java.sh" "${CMAKE_CURRENT_SOURCE_DIR}" kit.Edits {})
set_tests_properties(streams.edits PROPERTIES LABELS "full;streams" TIMEOUT 700 SKIP_RETURN_CODE 77 ENVIRONMENT KIT_TIMEOUT=600)
