# Compression and decompression of record batches. This library is linked into the host and each plugin that uses it.
find_package(ZLIB REQUIRED GLOBAL)
find_package(PkgConfig REQUIRED)
pkg_check_modules(snappy REQUIRED IMPORTED_TARGET GLOBAL snappy)
pkg_check_modules(lz4 REQUIRED IMPORTED_TARGET GLOBAL liblz4)
pkg_check_modules(zstd REQUIRED IMPORTED_TARGET GLOBAL libzstd)

muster_plugin_library(record_codecs codec.cpp compressor.cpp)
target_link_libraries(record_codecs
  PUBLIC muster::protocol
  PRIVATE ZLIB::ZLIB PkgConfig::snappy PkgConfig::lz4 PkgConfig::zstd)
