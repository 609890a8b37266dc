muster_add_plugin(share-pooled ID org.muster.assignor.share-pooled VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES plugin.cpp quotas.cpp placement.cpp LIBRARIES assignor_pools)
