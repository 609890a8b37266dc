# Plugin libraries: finding, probing, checking, loading. The only user of Boost.DLL.
find_package(Boost 1.81 REQUIRED)
find_package(nlohmann_json REQUIRED)
find_path(XXHASH_INCLUDE xxhash.h REQUIRED)
find_library(XXHASH_LIBRARY xxhash REQUIRED)

add_library(muster_host_plugins STATIC
  configured_options.cpp inspect.cpp
  create.cpp descriptor_check.cpp library.cpp manifest.cpp private_copy.cpp probe.cpp probe_cache.cpp
  probe_child.cpp probe_host.cpp registry.cpp registry_environment.cpp registry_load.cpp
  table_check.cpp)
target_link_libraries(muster_host_plugins
  PUBLIC muster_host_config muster_host_isolation
  PRIVATE muster_warnings Boost::headers nlohmann_json::nlohmann_json "${XXHASH_LIBRARY}"
    ${CMAKE_DL_LIBS})
