# One folder a plugin; a folder without a CMakeLists.txt holds plugins of one kind.
file(GLOB plugin_folders CONFIGURE_DEPENDS LIST_DIRECTORIES true RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}"
  "${CMAKE_CURRENT_SOURCE_DIR}/*" "${CMAKE_CURRENT_SOURCE_DIR}/*/*")
foreach(folder IN LISTS plugin_folders)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder})
    # Tests link several assignors or stores, so their entry points need object files of their own.
    if(folder MATCHES "^(assignors|stores)/")
      set_source_files_properties(${folder}/plugin.cpp DIRECTORY ${folder} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
    endif()
  endif()
endforeach()
