muster_add_plugin(range ID org.muster.assignor.range VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES by_racks.cpp plugin.cpp range.cpp
  LIBRARIES assignor_racks)
