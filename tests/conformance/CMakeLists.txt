# Kafka's own tests against fresh Musters. expected.tsv lists the tests and classes.txt their areas. See README.md.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS expected.tsv classes.txt)
set(here "${CMAKE_CURRENT_SOURCE_DIR}")

# muster_conformance_command(NAME LABELS COST COMMAND...). ctest starts the tests with the highest cost first.
function(muster_conformance_command name labels cost)
  add_test(NAME ${name} COMMAND ${ARGN})
  set_tests_properties(${name} PROPERTIES
    ENVIRONMENT "MUSTER_BUILD=${CMAKE_BINARY_DIR}" LABELS "conformance;${labels}" COST ${cost} TIMEOUT 2400 SKIP_RETURN_CODE 77)
endfunction()

file(STRINGS expected.tsv class_of_each_test REGEX "^[A-Za-z]")
list(TRANSFORM class_of_each_test REPLACE "\t.*" "")
file(READ classes.txt class_table)

# muster_conformance(NAME TIER REGEX): one test, and so one JVM, for the unregistered classes that match. If they use the streams
# protocol, NAME.kafka-updates runs them again with streams.topology.updates=kafka.
function(muster_conformance name tier regex)
  set(classes ${class_of_each_test})
  list(FILTER classes INCLUDE REGEX "${regex}")
  list(LENGTH classes cost)
  list(REMOVE_DUPLICATES classes)
  list(FILTER class_of_each_test EXCLUDE REGEX "${regex}")
  set(class_of_each_test ${class_of_each_test} PARENT_SCOPE)
  set(areas)
  foreach(class IN LISTS classes)
    if(NOT class_table MATCHES "\\.${class}\t([a-z,]+)")
      message(FATAL_ERROR "${class} is in expected.tsv, but classes.txt gives it no area")
    endif()
    string(REPLACE "," ";" more "${CMAKE_MATCH_1}")
    list(APPEND areas ${more})
  endforeach()
  list(REMOVE_DUPLICATES areas)
  if(streams IN_LIST areas)
    muster_conformance_command(conformance.${name}.kafka-updates "full;${areas}" ${cost}
      env TOPOLOGY_UPDATES=kafka "${here}/check.sh" ${classes})
  endif()
  list(APPEND areas ${tier})
  muster_conformance_command(conformance.${name} "${areas}" ${cost} "${here}/check.sh" ${classes})
endfunction()

# ./dev test
muster_conformance(requests.share "" "^Share.*RequestTest$")
muster_conformance(requests.streams "" "^Streams.*RequestTest$")
muster_conformance(requests.consumer "" "^Consumer(.*Request|ProtocolMigration)Test$")
muster_conformance(requests.other "" "RequestTest$")
muster_conformance_command(conformance.harness tools 0 "${here}/harness_test.sh")

# ./dev full
list(REMOVE_ITEM class_of_each_test tools)
muster_conformance_command(conformance.tools "full;tools" 40 "${here}/check.sh" tools)
while(class_of_each_test)
  list(GET class_of_each_test 0 class)
  muster_conformance(${class} full "^${class}$")
endwhile()
muster_conformance_command(conformance.streams-smoke "full;streams" 30
  "${here}/../with-muster.sh" --build "${CMAKE_BINARY_DIR}" "${here}/conform.sh" smoke {} streams at_least_once)
muster_conformance_command(conformance.streams-smoke.exactly-once "full;streams;transactions" 30
  "${here}/../with-muster.sh" --build "${CMAKE_BINARY_DIR}" "${here}/conform.sh" smoke {} streams exactly_once_v2)

# The longest test by far, mostly waiting.
set_tests_properties(conformance.ShareConsumerTest PROPERTIES COST 1000)
# These keep a core busy.
set_tests_properties(conformance.tools conformance.streams-smoke conformance.streams-smoke.exactly-once
  PROPERTIES PROCESSORS 2)
