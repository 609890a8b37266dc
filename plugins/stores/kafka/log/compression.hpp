// LZ4 blocks, for the writes in the topic. Any thread.
#pragma once

#include <muster/protocol/types.hpp>

namespace muster::kafka_store {

// Returns a `uvarint` with the size of `plain`, followed by its LZ4 block.
[[nodiscard]] protocol::Buffer compress(protocol::Bytes plain);
// The size that `compressed` claims to have.
[[nodiscard]] std::size_t plain_size(protocol::Bytes compressed);
// Returns false unless `compressed` is well formed and fills `plain` exactly.
[[nodiscard]] bool decompress(protocol::Bytes compressed, std::span<std::uint8_t> plain);

}  // namespace muster::kafka_store
