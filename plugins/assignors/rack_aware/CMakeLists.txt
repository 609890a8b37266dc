muster_add_plugin(rack-aware ID org.muster.assignor.rack-aware VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES plugin.cpp
  LIBRARIES assignor_tasks)
