# The Kafka store in real processes: on a second Muster with the embedded broker, and on real Kafka.
muster_tests_of(muster kafka gateway embedded rotate_0)

# muster_add_plugin would install this, and put it where hosts look for plugins.
add_library(kafka_unsafe MODULE unsafe.cpp)
set_target_properties(kafka_unsafe PROPERTIES PREFIX "" CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON
  LIBRARY_OUTPUT_DIRECTORY "$<1:${CMAKE_BINARY_DIR}/bad_plugins/kafka_unsafe>")
target_compile_definitions(kafka_unsafe PRIVATE
  MUSTER_PLUGIN_ID="org.muster.test.unsafe" MUSTER_PLUGIN_VERSION="0.1.0")
target_link_libraries(kafka_unsafe PRIVATE kafka_store muster_warnings)
target_link_options(kafka_unsafe PRIVATE "LINKER:--version-script=${PROJECT_SOURCE_DIR}/sdk/cmake/plugin.map")
add_dependencies(kafka_unsafe muster_sdk_manifest)
add_custom_command(TARGET kafka_unsafe POST_BUILD VERBATIM
  COMMAND muster_sdk_manifest "$<TARGET_FILE:kafka_unsafe>" "$<TARGET_FILE_DIR:kafka_unsafe>/plugin.toml")

function(store_test name labels)
  add_test(NAME cluster.store.${name} COMMAND ${ARGN})
  set_tests_properties(cluster.store.${name} PROPERTIES LABELS "${labels}" TIMEOUT 600 SKIP_RETURN_CODE 77)
endfunction()

set(run ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/store_test.py" -v)
set(with_kafka "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh")
store_test(contract "sockets;cluster" ${run} Contract)
store_test(start "sockets;cluster" ${run} Start Sessions)
store_test(secret_options "full;cluster" ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/secret_options_test.py")
set(as_operator ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/operators_test.py" -v)
foreach(part Harm Damage Newcomers Routine)
  string(TOLOWER ${part} name)
  store_test(${name} "sockets;cluster" ${as_operator} ${part})
endforeach()
set(losing_state ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/lost_state_test.py" -v)
store_test(lost_state "sockets;cluster" ${losing_state} -k is_loud -k shared_store -k broker_lags)
store_test(compression "full;cluster" ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/compression_test.py" -v)
set_tests_properties(cluster.store.compression PROPERTIES TIMEOUT 3600 FIXTURES_REQUIRED release-7be8ed3e)
store_test(outages "full;cluster" ${run} Outages)
foreach(version 3.9.1 4.4.0)
  store_test(kafka.${version} "full;cluster" "${with_kafka}" ${version} 3 ${run} Contract Start Changes)
  store_test(harm.${version} "full;cluster" "${with_kafka}" ${version} 3 ${as_operator} Harm Damage Deletion)
  store_test(lost_state.${version} "full;cluster" "${with_kafka}" ${version} 3 ${losing_state} LostTopic Deployments Steering)
  set_tests_properties(cluster.store.lost_state.${version} PROPERTIES TIMEOUT 3600 FIXTURES_REQUIRED release-7be8ed3e)
  store_test(policies.${version} "full;cluster" "${CMAKE_CURRENT_SOURCE_DIR}/with-policy.sh" ${version} 2 ${run} Policies)
endforeach()
store_test(lost_end "full;cluster" "${with_kafka}" 4.4.0 1 ${losing_state} LostEnd)
store_test(rights "full;cluster;security" "${with_kafka}" --secured 4.4.0 1 ${run} Rights)
