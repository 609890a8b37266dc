# What uniform and range share to look at racks: a library inside each of them, no plugin.
add_library(assignor_racks STATIC placement.cpp rack_flow.cpp view_racks.cpp weight_sets.cpp)
target_link_libraries(assignor_racks PUBLIC muster::sdk PRIVATE muster_warnings)
target_include_directories(assignor_racks PUBLIC
  "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
set_target_properties(assignor_racks PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
target_compile_options(assignor_racks PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
