# What the task assignors share: a library inside each of them, no plugin.
add_library(assignor_tasks STATIC
  actives.cpp candidates.cpp order.cpp placement.cpp rolling.cpp sticky_standbys.cpp view_group.cpp)
target_link_libraries(assignor_tasks PUBLIC muster::sdk PRIVATE muster::protocol muster_warnings)
target_include_directories(assignor_tasks PUBLIC
  "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
set_target_properties(assignor_tasks PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
target_compile_options(assignor_tasks PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
