# Scenarios with real clients. Each test has its own Muster, so they can run concurrently. See README.md.

# muster_client_command(NAME LABELS COMMAND...). The timeout allows for downloading the client on first use.
function(muster_client_command name labels)
  add_test(NAME ${name} COMMAND ${ARGN})
  set_tests_properties(${name} PROPERTIES
    LABELS "clients;${labels}" TIMEOUT 1200 SKIP_RETURN_CODE 77 ENVIRONMENT KIT_TOPOLOGY_DESCRIPTION=required)
endfunction()

set(here "${CMAKE_CURRENT_SOURCE_DIR}")
set(with_muster "${here}/../with-muster.sh" --build "${CMAKE_BINARY_DIR}")

# muster_client_test(LABELS SCENARIO [PART]) registers client.SCENARIO[.PART].
function(muster_client_test labels)
  list(JOIN ARGN . name)
  muster_client_command(client.${name} "${labels}" ${with_muster} "${here}/kit.sh" {} ${ARGN})
endfunction()

# ./dev test
muster_client_test(consumer consumer-848)
foreach(protocol classic streams share)
  muster_client_test(${protocol} ${protocol})
endforeach()
muster_client_command(client.crash "broker;offsets" "${here}/crash.sh" "${CMAKE_BINARY_DIR}" 5 crash)
muster_client_command(client.late-metadata consumer ${with_muster} --set group.consumer.min.heartbeat.interval.ms=1
  "${here}/kit.sh" {} late-metadata)

# ./dev full
muster_client_test("full;classic;consumer" migration)
muster_client_test("full;streams;transactions" streams-eos)
muster_client_test("full;classic;consumer" platformatic)
muster_client_test("full;tools;classic;consumer;offsets" admin groups)
muster_client_test("full;tools;share" admin share)
muster_client_test("full;tools;streams" admin streams)
muster_client_test("full;tools" admin all-kinds)
muster_client_command(client.share-transactions "full;share;transactions" ${with_muster} "${here}/share-transactions/run.sh" {})
muster_client_command(client.spread "full;consumer" ${with_muster} --set group.consumer.assignors=uniform,spread
  "${here}/kit.sh" {} spread)
# One-second locks keep the wait for 20 lock durations short.
muster_client_command(client.share-renewal "full;share" ${with_muster} --set group.share.min.record.lock.duration.ms=1000
  "${here}/kit.sh" {} share-renewal)
# Uses the example plugins that sdk.installed builds, and builds them if that test has not run.
muster_client_command(sdk.swap "full;consumer;streams" "${here}/swap.sh" "${CMAKE_BINARY_DIR}"
  -D "SOURCE=${PROJECT_SOURCE_DIR}" -D "GENERATOR=${CMAKE_GENERATOR}" -D "CC=${CMAKE_C_COMPILER}"
  -D "CXX=${CMAKE_CXX_COMPILER}" -D "NM=${CMAKE_NM}")
set_tests_properties(sdk.swap PROPERTIES DEPENDS sdk.installed)

# Classic clients under a third-party assignor. muster_add_plugin would install it with Muster's own.
set(lopsided_folder "${CMAKE_CURRENT_BINARY_DIR}/lopsided")
add_library(lopsided MODULE lopsided.c)
set_target_properties(lopsided PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY "${lopsided_folder}")
target_include_directories(lopsided PRIVATE ../bad_plugins)
target_compile_definitions(lopsided PRIVATE FIXTURE_NAME="lopsided")
target_link_libraries(lopsided PRIVATE muster::sdk)
add_dependencies(lopsided muster_sdk_manifest)
add_custom_command(TARGET lopsided POST_BUILD
  COMMAND muster_sdk_manifest "$<TARGET_FILE:lopsided>" "${lopsided_folder}/plugin.toml" VERBATIM)
file(READ "${PROJECT_SOURCE_DIR}/config/embedded.toml" embedded_toml)
file(WRITE "${lopsided_folder}/muster.toml"
  "${embedded_toml}\n[[plugin]]\nname = \"mine\"\npath = \"${lopsided_folder}/lopsided.so\"\n")
foreach(client java librdkafka kafka-python kafkajs sarama kafka-go)
  muster_client_command(client.server-assignment.${client} "full;classic;consumer"
    ${with_muster} --config "${lopsided_folder}/muster.toml" "${here}/kit.sh" {} server-assignment ${client})
endforeach()

foreach(client java librdkafka kafka-python kafkajs platformatic franz-go sarama kafka-go)
  muster_client_command(client.compacted.${client} "full;compaction;transactions"
    "${here}/compacted.sh" "${CMAKE_BINARY_DIR}" ${client})
endforeach()

# The table of clients in docs/compatibility.md.
set(steering_labels "full;admin;classic;consumer;share;streams")
muster_client_command(client.steering "${steering_labels}" "${here}/steering/run.sh" "${CMAKE_BINARY_DIR}" embedded)
muster_client_command(client.steering.gateway "${steering_labels};gateway"
  "${here}/steering/run.sh" "${CMAKE_BINARY_DIR}" gateway)
# A table runs about 40 members at once. Beside other tests, a JVM takes minutes to start, and misses a deploy.
set_tests_properties(client.steering client.steering.gateway PROPERTIES RUN_SERIAL ON)
muster_client_command(client.steering.slow_commits "full;admin;classic;consumer"
  "${here}/steering/run.sh" "${CMAKE_BINARY_DIR}" slow-commits platformatic --steps reset)

# Two builds of one plugin, which live-swap copies over each other.
foreach(start 0 1)
  add_library(rotate_${start} MODULE rotate_assignor.cpp)
  target_link_libraries(rotate_${start} PRIVATE muster::sdk muster_warnings)
  target_compile_definitions(rotate_${start} PRIVATE ROTATE_START=${start}
    MUSTER_PLUGIN_ID="org.example.rotate" MUSTER_PLUGIN_VERSION="1.0.0" MUSTER_PLUGIN_LICENSE="Apache-2.0")
  target_link_options(rotate_${start} PRIVATE "LINKER:--version-script=${PROJECT_SOURCE_DIR}/sdk/cmake/plugin.map")
  set_target_properties(rotate_${start} PROPERTIES PREFIX "" CXX_VISIBILITY_PRESET hidden)
endforeach()
add_dependencies(rotate_0 muster_sdk_manifest)
add_custom_command(TARGET rotate_0 POST_BUILD
  COMMAND muster_sdk_manifest "$<TARGET_FILE:rotate_0>" "$<TARGET_FILE_DIR:rotate_0>/rotate.toml" VERBATIM)
muster_client_command(client.live-swap "full;consumer;share;streams" env "SWAP_LIBRARIES=$<TARGET_FILE_DIR:rotate_0>"
  "${here}/crash.sh" "${CMAKE_BINARY_DIR}" 100 live-swap)

# ./dev soak. In ./dev full, gateway.scenarios runs these three clients' scenarios.
muster_client_test("soak;classic" kafkajs)
foreach(protocol classic consumer share)
  muster_client_test("soak;${protocol}" librdkafka ${protocol})
  muster_client_test("soak;${protocol}" franz-go ${protocol})
endforeach()
muster_client_command(soak.consumer-848 "soak;consumer" ${with_muster} "${here}/soak.sh" {} consumer-848 30)
muster_client_command(soak.crash "soak;broker;offsets" "${here}/crash.sh" "${CMAKE_BINARY_DIR}" 50 crash)
muster_client_command(soak.share-crash "soak;share" "${here}/crash.sh" "${CMAKE_BINARY_DIR}" 50 share-crash)
set_tests_properties(soak.consumer-848 soak.crash soak.share-crash PROPERTIES TIMEOUT 3600)
