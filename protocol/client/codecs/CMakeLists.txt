# Compression and decompression of record batches. This library is linked into the host and each plugin that uses it.
muster_plugin_library(record_codecs codec.cpp compressor.cpp)
target_link_libraries(record_codecs
  PUBLIC muster::protocol
  PRIVATE ZLIB::ZLIB external::snappy external::lz4 external::zstd)
