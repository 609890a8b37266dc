# The codec against vectors made by Kafka, and its parts one by one.
muster_tests_of(muster_protocol)

# Probes: a printer and a table entry for each message, generated 42 messages a file.
get_property(schemas GLOBAL PROPERTY MUSTER_PROTOCOL_SCHEMAS)
set(probe_files probes/probe.cpp)
list(LENGTH schemas left)
set(start 0)
while(left GREATER 0)
  list(SUBLIST schemas ${start} 42 part)
  set(file "${CMAKE_CURRENT_BINARY_DIR}/probes_${start}.cpp")
  add_custom_command(OUTPUT "${file}"
    COMMAND muster_protocol_generator probes "${file}" ${part}
    DEPENDS muster_protocol_generator ${part} COMMENT "" VERBATIM)
  list(APPEND probe_files "${file}")
  math(EXPR start "${start} + 42")
  math(EXPR left "${left} - 42")
endwhile()
# Objects, not an archive: nothing but its own initializer refers to a generated file.
add_library(protocol_probes OBJECT ${probe_files} probes/vector_file.cpp)
set_target_properties(protocol_probes PROPERTIES UNITY_BUILD OFF)
target_include_directories(protocol_probes PUBLIC probes)
target_link_libraries(protocol_probes PUBLIC muster::protocol muster_test_support PRIVATE muster_warnings ZLIB::ZLIB)

add_executable(protocol_test
  apis_test.cpp batch_builder_test.cpp codec_test.cpp crc32c_test.cpp java_duration_test.cpp mutation_test.cpp
  reader_test.cpp record_batch_test.cpp records_test.cpp types_test.cpp vectors_test.cpp
  writer_test.cpp)
target_link_libraries(protocol_test PRIVATE
  protocol_probes muster_warnings ZLIB::ZLIB GTest::gtest_main)
gtest_discover_tests(protocol_test PROPERTIES LABELS unit)
