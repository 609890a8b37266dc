# What the plugins that work with an upstream share: libraries, no plugin.
add_library(muster_deployment INTERFACE)
target_include_directories(muster_deployment INTERFACE "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
target_link_libraries(muster_deployment INTERFACE muster::sdk muster_base)

muster_plugin_library(muster_upstream access.cpp)
target_link_libraries(muster_upstream PUBLIC muster_deployment muster_cluster_client muster_oauth)

muster_plugin_library(muster_placeholder_search placeholder_search.cpp)
target_link_libraries(muster_placeholder_search PUBLIC muster_upstream)

# For the command line, which must reach the upstream exactly as the gateway does.
muster_plugin_library(muster_release placeholder_release.cpp)
target_link_libraries(muster_release PUBLIC muster_placeholder_search)

# These run rarely, and compile faster so.
foreach(library muster_upstream muster_placeholder_search muster_release)
  target_compile_options(${library} PRIVATE ${muster_O1})
endforeach()
