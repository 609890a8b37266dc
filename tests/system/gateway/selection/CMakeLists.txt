# upstream.groups: the groups that a gateway only relays.
muster_tests_of(muster embedded gateway kafka)

function(selection_test name labels)
  add_test(NAME gateway.selection${name} COMMAND ${ARGN})
  set_tests_properties(gateway.selection${name} PROPERTIES LABELS "${labels}" TIMEOUT 3600 SKIP_RETURN_CODE 77)
endfunction()

set(run ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/selection_test.py" -v)
set(run_removal ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/removal_test.py" -v)
set(with_kafka "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh")
selection_test("" "sockets;gateway" ${run} Relayed Damage)
selection_test(.hosts "full;gateway;cluster" ${run} Settings Expired Hosts)
selection_test(.removal "full;gateway;cluster" ${run_removal} Removal)
selection_test(.3.9.1 "full;gateway" "${with_kafka}" 3.9.1 1 ${run} Relayed Expired Damage Kafka3)
selection_test(.4.4.0 "full;gateway" "${with_kafka}" --secured --config connections.max.reauth.ms=600000 4.4.0 1 ${run} Relayed Expired Damage Kafka4)
