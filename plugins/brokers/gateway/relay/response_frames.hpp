// Splits the bytes from an upstream connection into response frames. Between frames it holds no
// memory. Nothing here does I/O.
#pragma once

#include <array>
#include <optional>
#include <span>

#include <client/block.hpp>
#include <client/failure.hpp>
#include <muster/protocol/types.hpp>

namespace muster::gateway {

inline constexpr std::size_t relayed_response_bytes_max = std::size_t{256} << 20;

class ResponseFrames {
 public:
  // The caller's memory for one read. It must not change until `next` has returned no frame.
  using Scratch = std::array<std::uint8_t, std::size_t{16} << 10>;

  struct Frame {
    protocol::Bytes bytes;  // what follows the size; in `block`, or else in the scratch memory
    client::Block block;
  };

  // Where to read to. Then call `arrived`, and `next` until it returns no frame.
  [[nodiscard]] std::span<std::uint8_t> space(Scratch& scratch);
  void arrived(std::size_t count);
  // Fails if the size of a frame is invalid. The text names the broker by `peer`.
  [[nodiscard]] client::Result<std::optional<Frame>> next(std::string_view peer);

 private:
  protocol::Bytes unparsed_;                  // in the scratch memory
  std::array<std::uint8_t, 3> size_bytes_{};  // the start of a size that was cut off
  std::size_t size_bytes_count_ = 0;
  client::Block partial_;  // a frame that did not end within one read
  std::size_t filled_ = 0;
};

}  // namespace muster::gateway
