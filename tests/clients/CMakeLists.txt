# Scenarios with real clients, each against a Muster of its own. They take the whole machine one after the other: what they
# wait for has deadlines. A missing toolchain shows as a skipped test with the reason in its output.

# muster_client_test(NAME LABEL TIMEOUT_S SCRIPT ARG... [SET NAME=VALUE...]): {} in ARG is the server's address; SET gives it options.
function(muster_client_test name label timeout_s script)
  cmake_parse_arguments(PARSE_ARGV 4 with "" "" "SET")
  list(TRANSFORM with_SET PREPEND "--set;")
  add_test(NAME ${name} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/../with-muster.sh" --build "${CMAKE_BINARY_DIR}"
    ${with_SET} "${CMAKE_CURRENT_SOURCE_DIR}/${script}" ${with_UNPARSED_ARGUMENTS})
  set_tests_properties(${name} PROPERTIES
    LABELS ${label} RUN_SERIAL TRUE TIMEOUT ${timeout_s} SKIP_REGULAR_EXPRESSION "^SKIPPED |\nSKIPPED ")
endfunction()

# The first run fetches the client from its registry, hence the long limit.
foreach(scenario consumer-848 classic migration streams share kafkajs platformatic)
  muster_client_test(client.${scenario} clients 900 kit.sh {} ${scenario})
endforeach()
foreach(scenario librdkafka franz-go)
  foreach(part classic consumer share)
    muster_client_test(client.${scenario}.${part} clients 900 kit.sh {} ${scenario} ${part})
  endforeach()
endforeach()
foreach(part groups share streams all-kinds)
  muster_client_test(client.admin.${part} clients 900 kit.sh {} admin ${part})
endforeach()
# Locks of a second, so that 20 times the lock duration is no long wait.
muster_client_test(client.share-renewal clients 900 kit.sh {} share-renewal
  SET group.share.min.record.lock.duration.ms=1000)

muster_client_test(soak.consumer-848 soak 3600 soak.sh {} consumer-848 30)
# Half an hour of mostly waiting, beside which others run.
set_tests_properties(soak.consumer-848 PROPERTIES RUN_SERIAL FALSE COST 1800)

# kill -9, again and again; see crash.sh.
function(muster_crash_test name label timeout_s kills scenario)
  add_test(NAME ${name} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/crash.sh" "${CMAKE_BINARY_DIR}" ${kills} ${scenario})
  set_tests_properties(${name} PROPERTIES
    LABELS ${label} RUN_SERIAL TRUE TIMEOUT ${timeout_s} SKIP_REGULAR_EXPRESSION "^SKIPPED |\nSKIPPED ")
endfunction()
muster_crash_test(client.crash clients 900 5 crash)
foreach(scenario crash share-crash)
  muster_crash_test(soak.${scenario} soak 3600 50 ${scenario})
endforeach()

# Swapping an assignor is a change of configuration. Builds on what sdk.installed leaves; makes it where that did not run.
add_test(NAME sdk.swap COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/swap.sh" "${CMAKE_BINARY_DIR}"
  -D "SOURCE=${PROJECT_SOURCE_DIR}" -D "GENERATOR=${CMAKE_GENERATOR}" -D "CC=${CMAKE_C_COMPILER}"
  -D "CXX=${CMAKE_CXX_COMPILER}" -D "NM=${CMAKE_NM}" -D "CCACHE=${CCACHE_PROGRAM}")
set_tests_properties(sdk.swap PROPERTIES
  LABELS clients RUN_SERIAL TRUE TIMEOUT 900 DEPENDS sdk.installed
  SKIP_REGULAR_EXPRESSION "^SKIPPED |\nSKIPPED ")
