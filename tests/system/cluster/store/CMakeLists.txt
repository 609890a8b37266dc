# The Kafka store in real processes: on a second Muster with the embedded broker, and on real Kafka.
muster_tests_of(muster kafka gateway embedded)

# muster_add_plugin would install this, and put it where hosts look for plugins.
add_library(kafka_unfenced MODULE unfenced.cpp)
set_target_properties(kafka_unfenced PROPERTIES PREFIX "" CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON
  LIBRARY_OUTPUT_DIRECTORY "$<1:${CMAKE_BINARY_DIR}/bad_plugins/kafka_unfenced>")
target_compile_definitions(kafka_unfenced PRIVATE
  MUSTER_PLUGIN_ID="org.muster.test.unfenced" MUSTER_PLUGIN_VERSION="0.1.0")
target_link_libraries(kafka_unfenced PRIVATE kafka_store muster_warnings)
target_link_options(kafka_unfenced PRIVATE "LINKER:--version-script=${PROJECT_SOURCE_DIR}/sdk/cmake/plugin.map")
add_dependencies(kafka_unfenced muster_sdk_manifest)
add_custom_command(TARGET kafka_unfenced POST_BUILD VERBATIM
  COMMAND muster_sdk_manifest "$<TARGET_FILE:kafka_unfenced>" "$<TARGET_FILE_DIR:kafka_unfenced>/plugin.toml")

function(store_test name labels)
  add_test(NAME cluster.store.${name} COMMAND ${ARGN})
  set_tests_properties(cluster.store.${name} PROPERTIES LABELS "${labels}" TIMEOUT 600 SKIP_RETURN_CODE 77)
endfunction()

set(run ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/store_test.py" -v)
set(with_kafka "${PROJECT_SOURCE_DIR}/tests/system/gateway/with-kafka.sh")
store_test(contract "sockets;cluster" ${run} Contract)
store_test(start "sockets;cluster" ${run} Start Sessions)
store_test(outages "full;cluster" ${run} Outages)
foreach(version 3.9.1 4.4.0)
  store_test(kafka.${version} "full;cluster" "${with_kafka}" ${version} 3 ${run} Contract Start Changes)
  store_test(policies.${version} "full;cluster" "${CMAKE_CURRENT_SOURCE_DIR}/with-policy.sh" ${version} 2 ${run} Policies)
endforeach()
store_test(rights "full;cluster;security" "${with_kafka}" --secured 4.4.0 1 ${run} Rights)
