# Plugin libraries: finding, probing, checking, and loading in this process or in a child. The only user of Boost.DLL.
muster_host_library(USES config runtime
  PRIVATE Boost::headers nlohmann_json::nlohmann_json external::xxhash ${CMAKE_DL_LIBS})
