# Fuzz targets, where the compiler has libFuzzer (Clang). Elsewhere they only run their seeds, and protocol_test
# and embedded_test replay mutations. They see where they get only if all they run is instrumented;
# that is what the preset fuzz does, and `./dev soak` runs it.
#   ./dev build fuzz fuzz_targets
#   ctest --test-dir build/fuzz -L fuzz    a fixed number of inputs each, from one seed
#   ctest --test-dir build/fuzz -L soak -R fuzz    five minutes each, another way every time
# What a run finds lies in build/fuzz/tests/fuzz as crash-*: bin/protocol_fuzz FILE repeats it.
muster_tests_of(protocol_probes embedded_test_kit rocksdb_static streams_static share_fake_broker)
add_custom_target(fuzz_targets)
add_library(streams_story STATIC streams_story.cpp)
target_include_directories(streams_story PUBLIC "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(streams_story
  PUBLIC streams_test_kit muster::sdk_testing muster::protocol PRIVATE muster_warnings)
foreach(main replay story_seeds)
  add_library(fuzz_${main} OBJECT ${main}.cpp)
  target_link_libraries(fuzz_${main} PRIVATE muster::protocol muster_test_support muster_warnings)
endforeach()

# muster_fuzz(NAME RUNS LIBRARY...): the target NAME, its seeds, a run of that many inputs, a soak.
# Without a NAME_seeds.cpp its seeds are random bytes.
function(muster_fuzz name runs)
  set(seeds "${CMAKE_CURRENT_BINARY_DIR}/${name}_seeds_files")
  add_executable(${name} ${name}.cpp)
  target_link_libraries(${name} PRIVATE ${ARGN} muster_warnings)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${name}_seeds.cpp")
    add_executable(${name}_seeds ${name}_seeds.cpp)
    target_link_libraries(${name}_seeds PRIVATE ${ARGN} muster_warnings)
  else()
    add_executable(${name}_seeds $<TARGET_OBJECTS:fuzz_story_seeds>)
    target_link_libraries(${name}_seeds PRIVATE muster_warnings)
  endif()
  add_dependencies(fuzz_targets ${name} ${name}_seeds)
  add_test(NAME ${name}_seeds COMMAND ${name}_seeds "${seeds}")
  set_tests_properties(${name}_seeds PROPERTIES LABELS "unit;fuzz" FIXTURES_SETUP ${name}_seeds)
  if(NOT CMAKE_CXX_FLAGS MATCHES fuzzer)
    target_sources(${name} PRIVATE $<TARGET_OBJECTS:fuzz_replay>)
    add_test(NAME ${name}_replay COMMAND ${name} "${seeds}")
    set_tests_properties(${name}_replay PROPERTIES LABELS unit FIXTURES_REQUIRED ${name}_seeds)
    return()
  endif()
  target_link_options(${name} PRIVATE -fsanitize=fuzzer)

  set(found "${CMAKE_CURRENT_BINARY_DIR}/${name}_corpus")
  file(MAKE_DIRECTORY "${found}")
  set(limits -max_len=2048 -rss_limit_mb=2048 -timeout=20)
  add_test(NAME ${name} COMMAND ${name} -seed=1 -runs=${runs} ${limits} "${seeds}")
  set_tests_properties(${name} PROPERTIES
    LABELS fuzz FIXTURES_REQUIRED ${name}_seeds TIMEOUT 600)
  # What it learns is kept for the next time.
  add_test(NAME ${name}_soak COMMAND ${name} -max_total_time=300 ${limits} "${found}" "${seeds}")
  set_tests_properties(${name}_soak PROPERTIES
    LABELS soak FIXTURES_REQUIRED ${name}_seeds TIMEOUT 600)
  set_tests_properties(${name} ${name}_soak PROPERTIES ENVIRONMENT UBSAN_OPTIONS=halt_on_error=1)
endfunction()

muster_fuzz(protocol_fuzz 300000 protocol_probes ZLIB::ZLIB)
muster_fuzz(batch_fuzz 1000000 embedded_test_kit)
muster_fuzz(stored_fuzz 1000000 embedded_static rocksdb_static muster_several_plugins)
muster_fuzz(pattern_fuzz 20000 name_patterns muster_test_support)
muster_fuzz(segment_fuzz 50000 embedded_static muster_test_support)
muster_fuzz(isolation_fuzz 100000 muster_host_plugins muster_host_observe muster::sdk_testing)
muster_fuzz(streams_fuzz 1500 streams_story)
muster_fuzz(streams_records_fuzz 15000 streams_story)
muster_fuzz(share_fuzz 1500 share_fetch_rig)
muster_doors_of(share_fuzz share)
file(GLOB further CONFIGURE_DEPENDS *.cmake)
foreach(file IN LISTS further)
  include("${file}")
endforeach()
