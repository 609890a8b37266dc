# Kafka's own tests against fresh Musters, a class a test: expected.tsv says which must pass. One after the other, as the
# real clients are. Rows marked soak take long, mostly waiting, and run as soak.conformance.CLASS, several at a time.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS expected.tsv)

# muster_conformance(PREFIX LABELS ROWS [MARK]): a test for each class of the rows.
function(muster_conformance prefix labels rows)
  list(TRANSFORM rows REPLACE "\t.*" "")
  list(REMOVE_DUPLICATES rows)
  foreach(class IN LISTS rows)
    add_test(NAME ${prefix}.${class} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/check.sh" ${class} ${ARGN})
    # The first run fetches Kafka's jars.
    set_tests_properties(${prefix}.${class} PROPERTIES
      ENVIRONMENT "MUSTER_BUILD=${CMAKE_BINARY_DIR}"
      LABELS "${labels}" TIMEOUT 1200 SKIP_REGULAR_EXPRESSION "^SKIPPED |\nSKIPPED ")
    if(prefix MATCHES "^soak")
      set_tests_properties(${prefix}.${class} PROPERTIES TIMEOUT 2400)
    else()
      set_tests_properties(${prefix}.${class} PROPERTIES RUN_SERIAL TRUE)
    endif()
  endforeach()
endfunction()

file(STRINGS expected.tsv rows REGEX "^[A-Za-z]")
set(long_rows ${rows})
list(FILTER rows EXCLUDE REGEX "\tsoak$")
list(FILTER long_rows INCLUDE REGEX "\tsoak$")
muster_conformance(conformance conformance "${rows}")
muster_conformance(soak.conformance soak "${long_rows}" soak)
# A quarter of an hour, so it begins first.
set_tests_properties(soak.conformance.ShareConsumerTest PROPERTIES COST 1000)

add_test(NAME soak.streams-smoke COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/../with-muster.sh" --build "${CMAKE_BINARY_DIR}"
  "${CMAKE_CURRENT_SOURCE_DIR}/conform.sh" smoke {} streams at_least_once)
set_tests_properties(soak.streams-smoke PROPERTIES
  LABELS soak PROCESSORS 2 TIMEOUT 1200 SKIP_REGULAR_EXPRESSION "^SKIPPED |\nSKIPPED ")
