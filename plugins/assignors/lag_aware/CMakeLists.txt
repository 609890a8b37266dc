muster_add_plugin(lag-aware ID org.muster.assignor.lag-aware VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES plugin.cpp LIBRARIES assignor_loads assignor_racks)
