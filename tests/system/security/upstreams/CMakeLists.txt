# The gateway in front of upstreams with OAuth and with client certificates.
muster_tests_of(muster embedded gateway)
set(here "${CMAKE_CURRENT_SOURCE_DIR}")

foreach(part OAuth Certificates)
  string(TOLOWER ${part} name)
  add_test(NAME security.upstreams.${name} COMMAND ${muster_python} "${here}/logins_test.py" ${part})
  set_tests_properties(security.upstreams.${name} PROPERTIES LABELS "sockets;security" TIMEOUT 300)
endforeach()

# kafka_logins_test(NAME TIER LOGIN:HOSTS[:SCENARIO,...]...)
function(kafka_logins_test name tier)
  add_test(NAME security.upstreams.kafka.${name} COMMAND "${here}/scenarios.sh" "${CMAKE_BINARY_DIR}" ${ARGN})
  set_tests_properties(security.upstreams.kafka.${name} PROPERTIES LABELS "${tier};gateway;security" TIMEOUT 2400 SKIP_RETURN_CODE 77)
endfunction()
set(each_library librdkafka,franz-go,consumer-848)
kafka_logins_test(logins full oauth:3:${each_library} certificates:1:${each_library} relay:1:librdkafka)
kafka_logins_test(oauth soak oauth:1 oauth:3)
kafka_logins_test(certificates soak certificates:1 certificates:3)
