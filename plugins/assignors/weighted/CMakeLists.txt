muster_add_plugin(weighted ID org.muster.assignor.weighted VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES plugin.cpp LIBRARIES assignor_pools muster_base)
