# A change of assignors that is rolled over three hosts, under real consumers.
muster_tests_of(muster)
add_test(NAME cluster.rollout
  COMMAND "${PROJECT_SOURCE_DIR}/tests/with-muster.sh" --build "${CMAKE_BINARY_DIR}"
    "${CMAKE_CURRENT_SOURCE_DIR}/rollout.sh" "${CMAKE_BINARY_DIR}" {})
set_tests_properties(cluster.rollout PROPERTIES LABELS "full;cluster" TIMEOUT 600 SKIP_RETURN_CODE 77)
