# What the group protocols share: a library inside each of them, no plugin.
find_path(XXHASH_INCLUDE xxhash.h REQUIRED)

add_library(group_common STATIC assignor_choice.cpp assignor_requests.cpp comparison.cpp digest.cpp
  group_settings.cpp history.cpp keys.cpp measurements.cpp metadata_hash.cpp partition_view.cpp provenance.cpp
  scheduler.cpp subscriptions.cpp
  classic_answers.cpp classic_records.cpp classic_requests.cpp embedded_protocol.cpp
  blockers.cpp)
target_link_libraries(group_common PUBLIC muster::sdk muster::protocol PRIVATE muster_warnings)
target_include_directories(group_common PUBLIC
  "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
set_target_properties(group_common PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
target_compile_options(group_common PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
