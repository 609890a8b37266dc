# What the plugins that work with an upstream share: libraries, no plugin.
add_library(muster_deployment INTERFACE)
target_include_directories(muster_deployment INTERFACE "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
target_link_libraries(muster_deployment INTERFACE muster::sdk)

add_library(muster_upstream STATIC access.cpp)
target_link_libraries(muster_upstream PUBLIC muster_deployment muster_client PRIVATE muster_warnings)
set_target_properties(muster_upstream PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
target_compile_options(muster_upstream PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
