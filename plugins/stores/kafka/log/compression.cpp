#include "log/compression.hpp"

#include <lz4.h>

#include <memory>
#include <stdexcept>

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

namespace muster::kafka_store {

protocol::Buffer compress(protocol::Bytes plain) {
  const int size = static_cast<int>(plain.size());
  const int room = LZ4_compressBound(size);
  const auto block = std::make_unique_for_overwrite<std::uint8_t[]>(static_cast<std::size_t>(room));
  const int used = LZ4_compress_default(reinterpret_cast<const char*>(plain.data()),
                                        reinterpret_cast<char*>(block.get()), size, room);
  if (used <= 0) throw std::length_error("too many bytes for an LZ4 block");
  protocol::Buffer compressed;
  protocol::Writer(compressed).write_uvarint(static_cast<std::uint32_t>(size));
  compressed.insert(compressed.end(), block.get(), block.get() + used);
  return compressed;
}

std::size_t plain_size(protocol::Bytes compressed) {
  return protocol::Reader(compressed).read_uvarint();
}

bool decompress(protocol::Bytes compressed, std::span<std::uint8_t> plain) {
  protocol::Reader in(compressed);
  if (in.read_uvarint() != plain.size() || !in.ok() || plain.empty()) return false;
  const protocol::Bytes block = in.rest();
  const int size = static_cast<int>(plain.size());
  return LZ4_decompress_safe(reinterpret_cast<const char*>(block.data()),
                             reinterpret_cast<char*>(plain.data()), static_cast<int>(block.size()),
                             size) == size;
}

}  // namespace muster::kafka_store
