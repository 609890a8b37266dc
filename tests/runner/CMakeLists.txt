# What runs `./dev full` and `./dev soak`. This folder comes last, so that its schedule finds every test.
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_SOURCE_DIR}/schedule.cmake")

add_executable(measure measure.c)
target_link_libraries(measure PRIVATE muster_warnings)

add_test(NAME runner COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/runner_test.py")
set_tests_properties(runner PROPERTIES LABELS "full;tree")
