# The two kinds of library in this tree.

# muster_plugin_library(NAME SOURCE...): a static library that plugins link. Its symbols stay inside
# each plugin, so that the plugin can be unloaded. The headers in include/ are public.
function(muster_plugin_library name)
  add_library(${name} STATIC ${ARGN})
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/include")
    target_include_directories(${name} PUBLIC "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
  endif()
  target_link_libraries(${name} PRIVATE muster_warnings)
  set_target_properties(${name} PROPERTIES CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
  target_compile_options(${name} PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
endfunction()

# muster_host_library([USES FOLDER...] [PUBLIC LIBRARY...] [PRIVATE LIBRARY...]): builds this folder of
# host/ and its subfolders as muster_host_FOLDER. It can include only its own headers and those that
# USES leads to, because host/ is on no include path: each library exports a directory that holds
# just a link to its folder.
function(muster_host_library)
  cmake_parse_arguments(PARSE_ARGV 0 arg "" "" "USES;PUBLIC;PRIVATE")
  cmake_path(GET CMAKE_CURRENT_SOURCE_DIR FILENAME folder)
  set(name muster_host_${folder})
  list(TRANSFORM arg_USES PREPEND muster_host_)
  foreach(used IN LISTS arg_USES)
    if(NOT TARGET ${used})
      message(FATAL_ERROR "host/${folder} may not use ${used}, which comes later in host/CMakeLists.txt")
    endif()
  endforeach()
  file(MAKE_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}/include")
  file(CREATE_LINK "${CMAKE_CURRENT_SOURCE_DIR}" "${CMAKE_CURRENT_BINARY_DIR}/include/${folder}" SYMBOLIC)

  file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
  add_library(${name} STATIC ${sources})
  target_include_directories(${name} PUBLIC "${CMAKE_CURRENT_BINARY_DIR}/include")
  target_link_libraries(${name}
    PUBLIC ${arg_USES} ${arg_PUBLIC} muster_base muster::sdk muster::protocol PRIVATE ${arg_PRIVATE} muster_warnings)
endfunction()
