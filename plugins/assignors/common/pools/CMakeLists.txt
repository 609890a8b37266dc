# Subscriber lists, member patterns and weighted balancing. Linked into assignors; not a plugin.
add_library(assignor_pools STATIC member_patterns.cpp pools.cpp subscribers.cpp)
target_link_libraries(assignor_pools PUBLIC muster::sdk PRIVATE muster_warnings)
target_include_directories(assignor_pools PUBLIC
  "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
set_target_properties(assignor_pools PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
target_compile_options(assignor_pools PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
