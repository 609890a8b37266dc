# The path of a plugin author: FetchContent, `muster plugin new`, the tutorial, and a real client.
muster_tests_of(muster)

# authoring_test(NAME LABELS SCRIPT ARG...)
function(authoring_test name labels script)
  add_test(NAME authoring.${name} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/${script}" ${ARGN})
  set_tests_properties(authoring.${name} PROPERTIES LABELS "${labels}" TIMEOUT 900 SKIP_RETURN_CODE 77)
endfunction()

set(muster "$<TARGET_FILE:muster>")
authoring_test(fetch sdk fetch.sh)
authoring_test(new sdk new.sh "${CMAKE_BINARY_DIR}")
authoring_test(tutorial "full;sdk" tutorial.sh "${muster}")

foreach(language cpp c rust)
  foreach(kind consumer share streams)
    set(labels full sdk)
    if(language STREQUAL "c")
      set(labels sdk)
    endif()
    authoring_test(project.${language}.${kind} "${labels}" project.sh "${muster}" ${language} ${kind})
  endforeach()
  foreach(source prefix git)
    authoring_test(journey.${language}.${source} "full;sdk"
      installed_journey.sh "${CMAKE_BINARY_DIR}" ${language} ${source})
  endforeach()
endforeach()
