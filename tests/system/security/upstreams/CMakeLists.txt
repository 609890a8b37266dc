# The gateway in front of upstreams with OAuth and with client certificates.
muster_tests_of(muster embedded gateway)
set(here "${CMAKE_CURRENT_SOURCE_DIR}")

foreach(part OAuth Certificates)
  string(TOLOWER ${part} name)
  add_test(NAME security.upstreams.${name} COMMAND ${muster_python} "${here}/logins_test.py" ${part})
  set_tests_properties(security.upstreams.${name} PROPERTIES LABELS "sockets;security" TIMEOUT 300)
endforeach()
