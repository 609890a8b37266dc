# Kafka's ACLs and their evaluation: a library that the brokers link, no plugin.
add_library(muster_acls STATIC authorizer.cpp binding.cpp hosts.cpp)
target_link_libraries(muster_acls PUBLIC muster::sdk PRIVATE muster_warnings)
target_include_directories(muster_acls PUBLIC "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
set_target_properties(muster_acls PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
target_compile_options(muster_acls PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
