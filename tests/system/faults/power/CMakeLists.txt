# Power failures, and syncs that fail or hang, under the embedded broker and the default store.
add_library(watched_disk MODULE watched_disk.cpp)
target_link_libraries(watched_disk PRIVATE muster_warnings ${CMAKE_DL_LIBS})
set_target_properties(watched_disk PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")

# A sanitizer's runtime must come first among the preloaded libraries, and intercepts fopen itself.
if(MUSTER_SANITIZE)
  return()
endif()
add_test(NAME faults.power.syncs COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/syncs_test.py")
set(cuts ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/cuts.py")
add_test(NAME faults.power.cuts COMMAND ${cuts} 1 4)
add_test(NAME faults.power.many_cuts COMMAND ${cuts} 2 40)
add_test(NAME faults.power.new_cuts COMMAND ${cuts} {seed} 40)
set_tests_properties(faults.power.syncs faults.power.cuts PROPERTIES LABELS faults TIMEOUT 300)
set_tests_properties(faults.power.many_cuts PROPERTIES LABELS "full;faults" TIMEOUT 900)
set_tests_properties(faults.power.new_cuts PROPERTIES LABELS "soak;faults" TIMEOUT 900)
