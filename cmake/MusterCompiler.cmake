# How everything here is compiled. Targets only; nothing global but the language level and output folders.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_C_STANDARD 23)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")

find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM)
  # BASEDIR and NOHASHDIR let a clone at another path hit the same cache. Unity files include their
  # sources by absolute path, which the prefix map keeps out of __FILE__.
  set(launcher env "CCACHE_BASEDIR=${CMAKE_SOURCE_DIR}" CCACHE_NOHASHDIR=1
               CCACHE_SLOPPINESS=include_file_mtime,include_file_ctime,pch_defines,time_macros "${CCACHE_PROGRAM}")
  add_compile_options("-ffile-prefix-map=${CMAKE_SOURCE_DIR}/=")
  set(CMAKE_C_COMPILER_LAUNCHER "${launcher}")
  set(CMAKE_CXX_COMPILER_LAUNCHER "${launcher}")
endif()

# By default, GCC spends 6% of its time on a unity file in its garbage collector.
if(CMAKE_UNITY_BUILD)
  add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:--param=ggc-min-heapsize=786432>)
endif()

# These two passes take 2% of GCC's time. An x86-64 processor reorders instructions itself, and little code is identical.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  add_compile_options("$<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-schedule-insns2;-fno-ipa-icf>")
endif()

# On arm64, char is unsigned by default. Hosts of both kinds must compute the same hashes and orders.
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  add_compile_options(-fsigned-char)
endif()

# A libstdc++ that was built for an old glibc, as conda-forge's is, measures timed waits on the wall clock.
# Each would then last as much longer as the clock is set back.
include(CheckCXXSymbolExists)
check_cxx_symbol_exists(pthread_cond_clockwait pthread.h MUSTER_HAS_CLOCKWAIT)
set(muster_monotonic_waits -D_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)
if(MUSTER_HAS_CLOCKWAIT)
  add_definitions(${muster_monotonic_waits})
endif()

# An installed mold may not work: 2.40 cannot read the linker scripts of GCC 16.
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=mold MUSTER_MOLD_LINKS)
if(MUSTER_MOLD_LINKS)
  add_link_options(-fuse-ld=mold)
  # Nine tenths of a plugin are debug information, and a starting host hashes and copies the whole file.
  string(APPEND CMAKE_MODULE_LINKER_FLAGS " -Wl,--compress-debug-sections=zlib")
endif()

set(MUSTER_SANITIZE "" CACHE STRING "Sanitizers, as -fsanitize takes them (see the presets)")
if(MUSTER_SANITIZE)
  add_compile_options(-fsanitize=${MUSTER_SANITIZE} -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${MUSTER_SANITIZE})
endif()

add_library(muster_warnings INTERFACE)
target_compile_options(muster_warnings INTERFACE -Wall -Wextra -Wpedantic
  $<$<COMPILE_LANGUAGE:CXX>:-Wnon-virtual-dtor -Woverloaded-virtual>)
option(MUSTER_WERROR "Treat compiler warnings as errors" OFF)
if(MUSTER_WERROR)
  target_compile_options(muster_warnings INTERFACE -Werror)
endif()
# In a unity file, these two warnings take other sources for headers and report their local names.
if(CMAKE_UNITY_BUILD)
  target_compile_options(muster_warnings INTERFACE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-subobject-linkage>)
else()
  target_compile_options(muster_warnings INTERFACE -Wshadow)
endif()

# muster_targets_below(FOLDER VARIABLE): the targets of a folder and of those that it has entered.
function(muster_targets_below folder variable)
  get_directory_property(found DIRECTORY "${folder}" BUILDSYSTEM_TARGETS)
  get_directory_property(folders DIRECTORY "${folder}" SUBDIRECTORIES)
  foreach(inner IN LISTS folders)
    muster_targets_below("${inner}" more)
    list(APPEND found ${more})
  endforeach()
  set(${variable} ${found} PARENT_SCOPE)
endfunction()

# The optimisation of code that runs rarely. A debug build keeps its own level.
set(muster_O1 $<$<NOT:$<CONFIG:Debug>>:-O1>)
set(muster_Og $<$<NOT:$<CONFIG:Debug>>:-Og>)
