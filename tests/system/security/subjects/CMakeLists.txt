# The principals of certificates, compared with the JDK's.
muster_tests_of(muster_client)
add_executable(subject_names subject_names.cpp)
target_link_libraries(subject_names PRIVATE muster_client muster_warnings)
set(compare "${CMAKE_CURRENT_SOURCE_DIR}/compare.sh" $<TARGET_FILE:subject_names>)
add_test(NAME security.subjects.recorded COMMAND ${compare} recorded)
set_tests_properties(security.subjects.recorded PROPERTIES LABELS unit)
add_test(NAME security.subjects.jdk COMMAND ${compare} 1 20000)
set_tests_properties(security.subjects.jdk PROPERTIES LABELS "full;security" SKIP_RETURN_CODE 77)
