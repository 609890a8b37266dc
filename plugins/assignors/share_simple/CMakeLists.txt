muster_add_plugin(share-simple ID org.muster.assignor.share-simple VERSION 0.1.0 LICENSE Apache-2.0
  SOURCES plugin.cpp share_simple.cpp sharing.cpp)
