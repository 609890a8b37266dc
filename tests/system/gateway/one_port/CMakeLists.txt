# Real clients reach two brokers through one port of HAProxy, by TLS SNI and with the PROXY protocol.
add_test(NAME gateway.one-port
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/../with-kafka.sh" 4.4.0 2
    "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" {upstream})
set_tests_properties(gateway.one-port PROPERTIES LABELS "full;gateway;cluster" TIMEOUT 1200 SKIP_RETURN_CODE 77)
