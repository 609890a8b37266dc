# Regular expressions in Kafka's dialect: a library that plugins link, and their only use of RE2.
find_path(RE2_INCLUDE re2/re2.h REQUIRED)
find_library(RE2_LIBRARY re2 REQUIRED)

add_library(name_patterns STATIC character_set.cpp pattern.cpp translate.cpp)
target_link_libraries(name_patterns PRIVATE muster::protocol "${RE2_LIBRARY}" muster_warnings)
target_include_directories(name_patterns PUBLIC "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
set_target_properties(name_patterns PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
target_compile_options(name_patterns PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
