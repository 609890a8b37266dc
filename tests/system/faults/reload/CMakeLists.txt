# Builds of one assignor. The third takes its number from a library in $ORIGIN/../lib.
add_library(tunable_number SHARED tunable.c)
target_link_libraries(tunable_number PRIVATE muster::sdk)
foreach(build 1 2 3)
  add_library(tunable${build} MODULE tunable.c)
  target_compile_definitions(tunable${build} PRIVATE BUILD=${build} _GNU_SOURCE)
  target_link_libraries(tunable${build} PRIVATE muster::sdk muster_warnings)
endforeach()
target_link_libraries(tunable3 PRIVATE tunable_number)
set_target_properties(tunable3 PROPERTIES BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH "$ORIGIN/../lib")

add_executable(reload_test reload_test.cpp)
target_link_libraries(reload_test PRIVATE sockets_kit muster_warnings GTest::gmock_main)
add_dependencies(reload_test tunable1 tunable2 tunable3)
# One test reloads 100 times. Each reload reads every plugin, and under ASan and UBSan they are huge.
gtest_discover_tests(reload_test TEST_PREFIX "sockets." PROPERTIES LABELS sockets TIMEOUT 600)

foreach(part Basics Changes ThreeHosts)
  add_test(NAME reload.${part} COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/live_groups_test.py" ${part})
endforeach()
set_tests_properties(reload.Basics PROPERTIES LABELS sdk TIMEOUT 300)
set_tests_properties(reload.Changes PROPERTIES LABELS "full;sdk" TIMEOUT 3600 FIXTURES_REQUIRED release-37e0082f)
set_tests_properties(reload.ThreeHosts PROPERTIES LABELS "full;cluster" TIMEOUT 3600 FIXTURES_REQUIRED release-37e0082f)

foreach(part OneHost ThreeHosts)
  add_test(NAME reload.tables.${part} COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/group_tables_test.py" ${part})
endforeach()
set_tests_properties(reload.tables.OneHost PROPERTIES LABELS "full;sdk" TIMEOUT 600)
set_tests_properties(reload.tables.ThreeHosts PROPERTIES LABELS "full;cluster" TIMEOUT 600)

add_test(NAME reload.namesakes COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/names_test.py")
set_tests_properties(reload.namesakes PROPERTIES LABELS "full;sdk" TIMEOUT 300)

add_test(NAME reload.series COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/series_test.py")
set_tests_properties(reload.series PROPERTIES LABELS sdk TIMEOUT 300)

foreach(part Outlook Names CoPartitioning)
  add_test(NAME reload.${part} COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/swaps_test.py" ${part})
  set_tests_properties(reload.${part} PROPERTIES LABELS "full;sdk" TIMEOUT 600)
endforeach()

foreach(part Pairs Freeze)
  add_test(NAME placement.${part} COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/placement_test.py" ${part})
  set_tests_properties(placement.${part} PROPERTIES LABELS "full;sdk" TIMEOUT 600)
endforeach()

add_test(NAME reload.pooled COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/pooled_test.py")
set_tests_properties(reload.pooled PROPERTIES LABELS sdk TIMEOUT 300)
