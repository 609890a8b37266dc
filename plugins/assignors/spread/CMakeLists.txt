muster_add_plugin(spread ID org.muster.assignor.spread VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES bounds.cpp first_guess.cpp plugin.cpp quotas.cpp LIBRARIES assignor_pools assignor_racks)
