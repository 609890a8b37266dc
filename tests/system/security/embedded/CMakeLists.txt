# Kafka's tools manage the embedded broker's users and ACLs over SASL_SSL.
muster_tests_of(muster embedded)
add_test(NAME security.embedded.administration
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/administration.sh" "${CMAKE_BINARY_DIR}")
set_tests_properties(security.embedded.administration PROPERTIES
  LABELS "full;security" TIMEOUT 1200 SKIP_RETURN_CODE 77)
