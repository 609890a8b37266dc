# Clients under traffic while brokers and Muster are killed.
foreach(version 3.9.1 4.4.0)
  add_test(NAME gateway.faults.${version}
    COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/faults.sh" "${CMAKE_BINARY_DIR}" ${version})
  set_tests_properties(gateway.faults.${version} PROPERTIES
    LABELS "full;gateway" TIMEOUT 1200 SKIP_RETURN_CODE 77)
endforeach()

add_test(NAME gateway.faults.pauses COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/pauses.sh" "${CMAKE_BINARY_DIR}" frozen)
add_test(NAME gateway.faults.pauses.all COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/pauses.sh" "${CMAKE_BINARY_DIR}")
set_tests_properties(gateway.faults.pauses gateway.faults.pauses.all PROPERTIES LABELS "full;gateway" TIMEOUT 1200 SKIP_RETURN_CODE 77)
muster_rotate(gateway.faults.3.9.1 gateway.faults.pauses.all)
