# One library for each folder. A folder may use only those before it, so the server, which ends with
# service, knows nothing of the admin plane, the author's tools and the command line.
find_package(Boost 1.81 REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(Threads REQUIRED)
find_path(XXHASH_INCLUDE xxhash.h REQUIRED)
find_library(XXHASH_LIBRARY xxhash REQUIRED)

foreach(folder config observe runtime plugins dispatch net service admin author cli)
  add_subdirectory(${folder})
endforeach()

add_executable(muster main.cpp)
target_link_libraries(muster PRIVATE muster_host_cli muster_warnings)

# What one thread allocates another gives back here, which glibc is slow at. Plugins get it with the process.
find_library(JEMALLOC_LIBRARY jemalloc)
if(JEMALLOC_LIBRARY AND NOT MUSTER_SANITIZE)
  target_sources(muster PRIVATE allocator.cpp)
  target_link_libraries(muster PRIVATE "${JEMALLOC_LIBRARY}")
endif()
install(TARGETS muster RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT host)
