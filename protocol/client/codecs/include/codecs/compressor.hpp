// Compression of record batches, in the formats that Kafka's brokers write and at each codec's
// default level. It streams, so only the compressed bytes are held. One thread at a time.
#pragma once

#include <memory>

#include <muster/protocol/types.hpp>

#include <codecs/codec.hpp>

namespace muster::codecs {

// Both calls throw std::runtime_error if the codec's library fails, as it does without memory.
class Compressor {
 public:
  virtual ~Compressor() = default;

  void write(protocol::Bytes bytes);
  // Completes the stream. Nothing may be written after it.
  void finish() { compress(pending_, true); }

 private:
  virtual void compress(protocol::Bytes block, bool last) = 0;

  protocol::Buffer pending_;
};

// The stream is appended to `out`, which must outlive the compressor. Returns null for a codec that
// Kafka does not have.
std::unique_ptr<Compressor> open_compressor(Codec codec, protocol::Buffer& out);

}  // namespace muster::codecs
