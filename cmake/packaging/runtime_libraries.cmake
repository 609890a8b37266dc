# Installs the shared libraries that `executable` and `plugins` need, with their licences. The C runtime stays the
# system's. So does the C++ runtime, unless the compiler has its own, because the system's is then too old.
# The `component` compiler_runtime installs only that C++ runtime.
file(GET_RUNTIME_DEPENDENCIES EXECUTABLES "${executable}" MODULES ${plugins}
  RESOLVED_DEPENDENCIES_VAR libraries
  PRE_EXCLUDE_REGEXES "^ld-linux" "^lib(c|m|dl|rt|pthread)\\.so"
  POST_EXCLUDE_REGEXES "^(/usr)?/lib.*/lib(gcc_s|stdc\\+\\+)\\.so")
set(compiler_runtime "/lib(gcc_s|stdc\\+\\+)\\.so[^/]*$")
if(component STREQUAL "compiler_runtime")
  list(FILTER libraries INCLUDE REGEX "${compiler_runtime}")
endif()
set(folder "${CMAKE_INSTALL_PREFIX}/lib/muster/runtime")
set(licences "${CMAKE_INSTALL_PREFIX}/share/doc/muster/runtime")
foreach(library IN LISTS libraries)
  file(INSTALL "${library}" DESTINATION "${folder}" FOLLOW_SYMLINK_CHAIN)
  file(REAL_PATH "${library}" file)
  cmake_path(GET file FILENAME name)
  if(library MATCHES "${compiler_runtime}")
    # Nine tenths of libstdc++ are debug information.
    execute_process(COMMAND "${strip}" --strip-unneeded "$ENV{DESTDIR}${folder}/${name}" COMMAND_ERROR_IS_FATAL ANY)
    file(INSTALL "${CMAKE_CURRENT_LIST_DIR}/gcc-runtime.txt" DESTINATION "${licences}")
    continue()
  endif()
  execute_process(COMMAND dpkg-query --search "*/${name}" OUTPUT_VARIABLE owner ERROR_QUIET)
  string(REGEX MATCH "^[^:]+" package "${owner}")
  if(EXISTS "/usr/share/doc/${package}/copyright")
    file(REAL_PATH "/usr/share/doc/${package}/copyright" licence)
    file(INSTALL "${licence}" DESTINATION "${licences}" RENAME "${package}")
  else()
    message(WARNING "No licence was found for ${name}; add it before you distribute the tarball.")
  endif()
endforeach()
