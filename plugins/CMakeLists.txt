# One folder a plugin; a folder without a CMakeLists.txt holds plugins of one kind.
# The folders named common hold the libraries that plugins share.
file(GLOB plugin_folders CONFIGURE_DEPENDS LIST_DIRECTORIES true RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}"
  "${CMAKE_CURRENT_SOURCE_DIR}/*" "${CMAKE_CURRENT_SOURCE_DIR}/*/*" "${CMAKE_CURRENT_SOURCE_DIR}/*/common/*")
foreach(folder IN LISTS plugin_folders)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder})
  endif()
endforeach()
