muster_add_plugin(uniform ID org.muster.assignor.uniform VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES by_racks.cpp heterogeneous.cpp homogeneous.cpp levels.cpp plugin.cpp uniform.cpp
  LIBRARIES assignor_pools assignor_racks)
