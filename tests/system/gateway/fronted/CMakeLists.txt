# Muster as coordinator only, on real Kafka with two hosts, TLS and SCRAM.
foreach(version 3.9.1 4.4.0)
  add_test(NAME gateway.fronted.${version} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" ${version})
  set_tests_properties(gateway.fronted.${version} PROPERTIES LABELS "full;gateway;cluster" TIMEOUT 1500 SKIP_RETURN_CODE 77)
endforeach()
muster_rotate(gateway.fronted.3.9.1)
