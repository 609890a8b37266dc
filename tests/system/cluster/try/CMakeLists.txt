# `./dev cluster` and the commands that it prints.
add_test(NAME cluster.try COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/try_test.sh" "${CMAKE_BINARY_DIR}")
add_test(NAME cluster.try.fronted COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/try_test.sh" "${CMAKE_BINARY_DIR}" --coordinator-only)
set_tests_properties(cluster.try cluster.try.fronted
  PROPERTIES LABELS "full;cluster" TIMEOUT 900 SKIP_RETURN_CODE 77)
muster_rotate(cluster.try.fronted)
