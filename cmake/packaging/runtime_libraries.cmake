# Installs the shared libraries that `executable` and `plugins` need, with their licences. The C and C++
# runtimes stay the system's, so that a plugin built with the system's compiler loads. Those of a conda
# environment are installed, because the system's may be too old.
file(GET_RUNTIME_DEPENDENCIES EXECUTABLES "${executable}" MODULES ${plugins}
  RESOLVED_DEPENDENCIES_VAR libraries
  PRE_EXCLUDE_REGEXES "^ld-linux" "^lib(c|m|dl|rt|pthread)\\.so"
  POST_EXCLUDE_REGEXES "^(/usr)?/lib.*/lib(gcc_s|stdc\\+\\+)\\.so")
foreach(library IN LISTS libraries)
  file(INSTALL "${library}" DESTINATION "${CMAKE_INSTALL_PREFIX}/lib/muster/runtime" FOLLOW_SYMLINK_CHAIN)
  file(REAL_PATH "${library}" file)
  cmake_path(GET file FILENAME name)
  execute_process(COMMAND dpkg-query --search "*/${name}" OUTPUT_VARIABLE owner ERROR_QUIET)
  string(REGEX MATCH "^[^:]+" package "${owner}")
  if(EXISTS "/usr/share/doc/${package}/copyright")
    file(REAL_PATH "/usr/share/doc/${package}/copyright" licence)
    file(INSTALL "${licence}" DESTINATION "${CMAKE_INSTALL_PREFIX}/share/doc/muster/runtime" RENAME "${package}")
  else()
    message(WARNING "No licence was found for ${name}; add it before you distribute the tarball.")
  endif()
endforeach()
