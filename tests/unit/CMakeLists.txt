# Unit tests, by subject; each folder declares its own executables.
file(GLOB unit_folders CONFIGURE_DEPENDS LIST_DIRECTORIES true
  RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}/*")
set(MUSTER_UNIT "" CACHE STRING "Only these folders of tests/unit (empty: all)")
foreach(folder IN LISTS unit_folders)
  if((NOT MUSTER_UNIT OR folder IN_LIST MUSTER_UNIT) AND EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder})
  endif()
endforeach()
