# Benchmarks, mirroring the tree; `./dev test` compiles them but runs none.
add_custom_target(benchmarks)
file(GLOB bench_folders CONFIGURE_DEPENDS LIST_DIRECTORIES true
  RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/*")
foreach(folder IN LISTS bench_folders)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder} EXCLUDE_FROM_ALL)
    get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
    foreach(target IN LISTS targets)
      add_dependencies(benchmarks ${target})
      set_target_properties(${target} PROPERTIES MUSTER_OPTIMIZE ON)
    endforeach()
  endif()
endforeach()
