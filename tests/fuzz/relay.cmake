if(TARGET gateway_static)
  muster_fuzz(relay_fuzz 100000 gateway_static muster::sdk_testing)
endif()
