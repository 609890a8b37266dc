# One folder a plugin; a folder without a CMakeLists.txt holds plugins of one kind.
# The folders named common hold the libraries that plugins share.
file(GLOB plugin_folders CONFIGURE_DEPENDS LIST_DIRECTORIES true RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}"
  "${CMAKE_CURRENT_SOURCE_DIR}/*" "${CMAKE_CURRENT_SOURCE_DIR}/*/*" "${CMAKE_CURRENT_SOURCE_DIR}/*/common/*")
set(CMAKE_UNITY_BUILD_BATCH_SIZE 96)  # each batch parses the same headers again
foreach(folder IN LISTS plugin_folders)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder})
  endif()
endforeach()

# For `./dev run`, which builds only the plugins that it needs: a line each with target and id.
get_property(plugins GLOBAL PROPERTY MUSTER_PLUGINS)
set(lines "")
foreach(plugin IN LISTS plugins)
  get_target_property(id ${plugin} MUSTER_PLUGIN_ID)
  string(APPEND lines "${plugin} ${id}\n")
endforeach()
file(WRITE "${CMAKE_BINARY_DIR}/plugin-ids.txt" "${lines}")
