# The gateway in front of upstreams with OAuth and with client certificates.
muster_tests_of(muster embedded gateway)
set(here "${CMAKE_CURRENT_SOURCE_DIR}")

foreach(part OAuth Certificates)
  string(TOLOWER ${part} name)
  add_test(NAME security.upstreams.${name} COMMAND ${muster_python} "${here}/logins_test.py" ${part})
  set_tests_properties(security.upstreams.${name} PROPERTIES LABELS "sockets;security" TIMEOUT 300)
endforeach()

set(cells_oauth oauth:1 oauth:3 relay:1:librdkafka)
set(cells_certificates certificates:1 certificates:3)
foreach(login oauth certificates)
  set(name security.upstreams.kafka.${login})
  add_test(NAME ${name} COMMAND "${here}/scenarios.sh" "${CMAKE_BINARY_DIR}" ${cells_${login}})
  set_tests_properties(${name} PROPERTIES LABELS "full;gateway;security" TIMEOUT 2400 SKIP_RETURN_CODE 77 RUN_SERIAL ON)
endforeach()
