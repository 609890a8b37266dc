if(TARGET gateway_static)
  muster_fuzz(relay_fuzz gateway_static muster::sdk_testing)
endif()
