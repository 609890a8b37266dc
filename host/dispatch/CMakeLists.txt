# From a request to whoever answers it, on this host or another.
muster_host_library(USES config runtime PRIVATE nlohmann_json::nlohmann_json)
# Its callbacks have the same names as those of configs.cpp.
set_source_files_properties(features.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
