# What the host and the built-in plugins both need from the operating system. It is not installed.
add_library(muster_base STATIC durable_file.cpp)
target_include_directories(muster_base PUBLIC include)
target_link_libraries(muster_base PRIVATE muster_warnings)
set_target_properties(muster_base PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
target_compile_options(muster_base PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
