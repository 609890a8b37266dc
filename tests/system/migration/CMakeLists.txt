# A Kafka Streams application changes its group protocol under traffic. See README.md.
foreach(deployment embedded gateway)
  add_test(NAME streams-migration.${deployment}
    COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run.sh" "${CMAKE_BINARY_DIR}" ${deployment})
  set_tests_properties(streams-migration.${deployment} PROPERTIES
    LABELS "full;streams-migration" TIMEOUT 1200 SKIP_RETURN_CODE 77)
endforeach()
muster_rotate(streams-migration.embedded)
