muster_add_plugin(failover ID org.muster.assignor.failover VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES plugin.cpp LIBRARIES assignor_pools)
