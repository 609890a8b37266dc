# Benchmarks, mirroring the tree. Only the target `benchmarks` optimises and links them.
add_custom_target(benchmarks)
if(TARGET watched_disk)
  add_dependencies(benchmarks watched_disk)  # syncs.py preloads it
endif()
muster_compile_with(product)

# Compiles the sources of a benchmark with the tests, so that a change cannot break them unnoticed.
function(compile_with_tests benchmark folder)
  get_target_property(sources ${benchmark} SOURCES)
  list(TRANSFORM sources PREPEND ${folder}/)
  add_library(${benchmark}_compiles OBJECT ${sources})
  set_target_properties(${benchmark}_compiles PROPERTIES EXPORT_COMPILE_COMMANDS OFF
    INCLUDE_DIRECTORIES $<TARGET_PROPERTY:${benchmark},INCLUDE_DIRECTORIES>)
  add_dependencies(${benchmark}_compiles muster_protocol)
endfunction()

file(GLOB bench_folders CONFIGURE_DEPENDS LIST_DIRECTORIES true
  RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/*")
foreach(folder IN LISTS bench_folders)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder} EXCLUDE_FROM_ALL)
    get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
    foreach(target IN LISTS targets)
      add_dependencies(benchmarks ${target})
      set_target_properties(${target} PROPERTIES MUSTER_OPTIMIZE 2)
      if(NOT MUSTER_SANITIZE)
        compile_with_tests(${target} ${folder})
      endif()
    endforeach()
  endif()
endforeach()
muster_compile_with(clang)  # for the targets of compile_with_tests
