# Compression and decompression of record batches. This library is linked into each plugin that uses it.
find_package(ZLIB REQUIRED GLOBAL)
find_package(PkgConfig REQUIRED)
pkg_check_modules(snappy REQUIRED IMPORTED_TARGET GLOBAL snappy)
pkg_check_modules(lz4 REQUIRED IMPORTED_TARGET GLOBAL liblz4)
pkg_check_modules(zstd REQUIRED IMPORTED_TARGET GLOBAL libzstd)

add_library(record_codecs STATIC codec.cpp compressor.cpp)
target_link_libraries(record_codecs
  PUBLIC muster::protocol
  PRIVATE ZLIB::ZLIB PkgConfig::snappy PkgConfig::lz4 PkgConfig::zstd muster_warnings)
target_include_directories(record_codecs PUBLIC
  "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
set_target_properties(record_codecs PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
target_compile_options(record_codecs PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
