muster_add_plugin(sticky ID org.muster.assignor.sticky VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES plugin.cpp sticky.cpp
  LIBRARIES assignor_tasks)
