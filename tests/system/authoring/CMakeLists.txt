# The path of a plugin author: FetchContent, `muster plugin new`, the tutorials, and a real client.
muster_tests_of(muster)

# authoring_test(NAME LABELS SCRIPT ARG...)
function(authoring_test name labels script)
  add_test(NAME authoring.${name} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/${script}" ${ARGN})
  set_tests_properties(authoring.${name} PROPERTIES LABELS "${labels}" TIMEOUT 900 SKIP_RETURN_CODE 77)
endfunction()

set(muster "$<TARGET_FILE:muster>")
authoring_test(fetch "full;sdk" fetch.sh)
authoring_test(new sdk new.sh "${CMAKE_BINARY_DIR}")
authoring_test(tutorial "full;sdk" tutorial.sh "${muster}" docs/writing-a-plugin.md)
authoring_test(tutorial.python "full;sdk" tutorial.sh "${muster}" docs/python-tutorial.md README.md)
authoring_test(tutorial.slow-consumer full tutorial.sh "${muster}" docs/slow-consumer.md)
authoring_test(tutorial.streams full tutorial.sh "${muster}" docs/streams.md)
authoring_test(tutorial.share full tutorial.sh "${muster}" docs/share.md)
authoring_test(tutorial.moves "full;gateway" ../gateway/with-kafka.sh 4.4.0 1
  "${CMAKE_CURRENT_SOURCE_DIR}/tutorial.sh" "${muster}" docs/moves.md)

foreach(name flawed_protocol flawed_broker)
  add_library(${name} MODULE ${name}.c)
  set_target_properties(${name} PROPERTIES
    PREFIX "" LIBRARY_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/${name}" C_VISIBILITY_PRESET hidden)
  target_compile_definitions(${name} PRIVATE FIXTURE_NAME="${name}")
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}/tests")
  target_link_libraries(${name} PRIVATE muster::sdk muster_warnings)
endforeach()
add_test(NAME authoring.checks COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/checks_test.py" Quick)
add_test(NAME authoring.checks.full COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/checks_test.py" Full)
set_tests_properties(authoring.checks PROPERTIES LABELS sdk TIMEOUT 300)
set_tests_properties(authoring.checks.full PROPERTIES LABELS "full;sdk" TIMEOUT 900)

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
muster_rotate(authoring.journey.cpp.prefix authoring.journey.rust.prefix authoring.journey.c.git
  authoring.project.cpp.consumer authoring.project.cpp.share authoring.project.rust.consumer authoring.project.rust.streams)
