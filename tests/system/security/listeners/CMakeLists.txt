# Node addresses, PROXY headers, TLS, logins and the admin token, on a real host with a broker that does as it is told.
muster_tests_of(muster embedded gateway memory)

set(folder "${CMAKE_BINARY_DIR}/scripted_broker")
add_library(scripted_broker MODULE scripted_broker.c)
set_target_properties(scripted_broker PROPERTIES
  PREFIX "" SUFFIX ".so" LIBRARY_OUTPUT_DIRECTORY "$<1:${folder}>" C_VISIBILITY_PRESET hidden)
target_link_libraries(scripted_broker PRIVATE muster::sdk muster_warnings)
add_dependencies(scripted_broker muster_sdk_manifest)
add_custom_command(TARGET scripted_broker POST_BUILD
  COMMAND muster_sdk_manifest "$<TARGET_FILE:scripted_broker>" "${folder}/plugin.toml"
  BYPRODUCTS "${folder}/plugin.toml" VERBATIM)

foreach(part node_ports node_hosts proxy_protocol login tls admin secrets certificates)
  add_test(NAME security.listeners.${part}
    COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/${part}_test.py")
  set_tests_properties(security.listeners.${part} PROPERTIES
    LABELS "sockets;security" TIMEOUT 300) # Under ASan, some take three minutes.
endforeach()
