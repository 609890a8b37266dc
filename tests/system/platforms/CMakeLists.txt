# See README.md.
add_test(NAME platforms.newest_libraries COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/newest_libraries.sh")
set_tests_properties(platforms.newest_libraries PROPERTIES LABELS "full;platforms" TIMEOUT 3600 SKIP_RETURN_CODE 77)
add_test(NAME platforms.requirements COMMAND ${muster_python} "${CMAKE_CURRENT_SOURCE_DIR}/requirements_test.py")
set_tests_properties(platforms.requirements PROPERTIES LABELS unit TIMEOUT 120)
