# One library for each folder. A folder may use only those before it, so the server, which ends with
# service, knows nothing of the admin plane, the author's tools and the command line.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 96)  # each batch parses the same headers again
foreach(folder config observe runtime plugins dispatch net service admin author cli)
  add_subdirectory(${folder})
endforeach()

# These do little for Kafka's requests, and compile up to a third faster with less optimisation.
foreach(folder config plugins service admin)
  target_compile_options(muster_host_${folder} PRIVATE ${muster_O1})
endforeach()
target_compile_options(muster_host_author PRIVATE ${muster_Og})
target_compile_options(muster_host_cli PRIVATE ${muster_Og})
foreach(folder admin author cli)
  target_compile_options(muster_host_${folder} PRIVATE $<$<NOT:$<CONFIG:Debug>>:-g0>)
endforeach()

add_executable(muster main.cpp)
# Of several copies of a template's code, the linker keeps the first. That must be an optimised one.
target_link_libraries(muster PRIVATE muster_host_net muster_host_dispatch muster_host_runtime muster_host_observe muster_client
  muster_host_service muster_host_plugins muster_host_config muster::protocol muster_host_cli muster_warnings)

# What one thread allocates another gives back here, which glibc is slow at. Plugins get it with the process.
# jemalloc is built for one page size and aborts on a larger one, and only x86-64 has the same on every kernel.
# A build without aligned_alloc, such as conda-forge's, would be given glibc's blocks to free.
function(require_aligned_alloc valid library)
  execute_process(COMMAND "${CMAKE_NM}" -D --defined-only "${library}" OUTPUT_VARIABLE symbols ERROR_QUIET)
  if(NOT symbols MATCHES " aligned_alloc[@\n]")
    set(${valid} FALSE PARENT_SCOPE)
  endif()
endfunction()
find_library(JEMALLOC_LIBRARY jemalloc VALIDATOR require_aligned_alloc)
include(CheckIncludeFileCXX)
check_include_file_cxx(jemalloc/jemalloc.h JEMALLOC_HEADER)
if(JEMALLOC_LIBRARY AND JEMALLOC_HEADER AND NOT MUSTER_SANITIZE AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  target_sources(muster PRIVATE allocator.cpp)
  target_link_libraries(muster PRIVATE "${JEMALLOC_LIBRARY}")
endif()
install(TARGETS muster RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT host)
