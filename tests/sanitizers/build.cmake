# How the tests are built under a sanitizer; see docs/decisions/build-cost.md.

if(MUSTER_SANITIZE MATCHES thread)
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_LIST_DIR}/thread.options.cmake")
  # TSan must see how these tests order their own threads.
  set(instrumented_folders "unit|support|system/gateway/(relay|upstream)|system/faults/(classic|limits|process)")
else()
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_LIST_DIR}/address.options.cmake")
  # The subjects of these tests are mostly in headers.
  set(instrumented_folders "fuzz|unit/(base|protocol)")
endif()

# Other test code is not instrumented, unless its target also compiles a file of the product.
function(muster_instrument_tests)
  muster_targets_below("${CMAKE_CURRENT_SOURCE_DIR}" targets)
  foreach(target IN LISTS targets)
    foreach(property SOURCES SOURCE_DIR COMPILE_OPTIONS)
      get_target_property(${property} ${target} ${property})
    endforeach()
    if(NOT COMPILE_OPTIONS)
      continue()
    elseif(SOURCE_DIR MATCHES "/tests/(${instrumented_folders})" AND NOT target MATCHES "_seeds$" OR
           SOURCES MATCHES "${PROJECT_SOURCE_DIR}/(host|plugins)/")
      list(APPEND COMPILE_OPTIONS -g1)
    else()
      list(FILTER COMPILE_OPTIONS EXCLUDE REGEX "^-fsanitize=|^-fno-omit-frame-pointer$")
    endif()
    set_property(TARGET ${target} PROPERTY COMPILE_OPTIONS ${COMPILE_OPTIONS})
  endforeach()
endfunction()
cmake_language(DEFER CALL muster_instrument_tests)

# Of several copies of an inline function, mold keeps the first. That must be an instrumented one.
if(MUSTER_MOLD_LINKS)
  string(REPLACE "<OBJECTS>" "" CMAKE_CXX_LINK_EXECUTABLE "${CMAKE_CXX_LINK_EXECUTABLE}")
  string(APPEND CMAKE_CXX_LINK_EXECUTABLE " <OBJECTS>")
endif()
