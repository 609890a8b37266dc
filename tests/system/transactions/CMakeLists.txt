# Transactions with real clients. See README.md.
set(here "${CMAKE_CURRENT_SOURCE_DIR}")

foreach(client java librdkafka)
  add_test(NAME transactions.${client} COMMAND "${here}/scenarios.sh" ${client} "${CMAKE_BINARY_DIR}")
  set_tests_properties(transactions.${client} PROPERTIES
    LABELS "clients;transactions" TIMEOUT 1200 SKIP_RETURN_CODE 77)
endforeach()

foreach(version 1 2)
  add_test(NAME transactions.kills.version-${version} COMMAND "${here}/kills.sh" "${CMAKE_BINARY_DIR}" 50 ${version})
  set_tests_properties(transactions.kills.version-${version} PROPERTIES
    LABELS "full;transactions;compaction" TIMEOUT 1800 SKIP_RETURN_CODE 77)
endforeach()
muster_rotate(transactions.kills.version-1)
