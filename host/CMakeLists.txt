# The host: one static library a folder, and main.cpp that wires them.
foreach(folder config plugins observe runtime runtime/assignors plugins/isolation dispatch dispatch/cluster net admin/inspect runtime/history admin/api service
    cli author/offline author/store_check cli/state author/templates)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder})
  endif()
endforeach()

add_executable(muster main.cpp)
target_link_libraries(muster PRIVATE muster_host_cli muster_host_isolation muster_host_service muster_warnings)

# What one thread allocates another gives back here, which glibc is slow at. Plugins get it with the process.
find_library(JEMALLOC_LIBRARY jemalloc)
if(JEMALLOC_LIBRARY AND NOT MUSTER_SANITIZE)
  target_sources(muster PRIVATE allocator.cpp)
  target_link_libraries(muster PRIVATE "${JEMALLOC_LIBRARY}")
endif()
install(TARGETS muster RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT host)
