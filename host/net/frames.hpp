// Finds whole frames in what a socket brought. An idle connection keeps 4 KiB. Only when that is
// full does it take 64 KiB, and only when that is full the frame's claimed length.
#pragma once

#include "runtime/bytes.hpp"

#include <client/block.hpp>

#include <optional>

namespace muster::host {

class Frames {
 public:
  explicit Frames(std::size_t frame_bytes_max) : frame_bytes_max_(frame_bytes_max) {}

  void set_limit(std::size_t frame_bytes_max) { frame_bytes_max_ = frame_bytes_max; }

  // Where the socket may write next; never empty.
  std::span<std::uint8_t> space();
  void arrived(std::size_t bytes) { end_ += bytes; }

  // The next whole frame without its length, or nothing yet. Valid until the next call of space().
  std::optional<Bytes> next();
  // What has arrived of the next frames, with their lengths.
  Bytes upcoming() { return {memory() + begin_, buffered()}; }
  // Undoes the last call of next(), which returned `frame`.
  void put_back(Bytes frame);
  // After next() returned nothing: the size of the incomplete frame if space() needs more than
  // 64 KiB to go on with it, otherwise 0.
  std::size_t large_frame_bytes() const;
  // Drops what is buffered and frees the memory.
  void clear();
  // A length that no frame may have was claimed: the connection must close.
  bool broken() const { return broken_; }
  // Whether the claimed length is how a TLS handshake begins.
  bool begins_like_tls();
  bool begins_like_proxy_header();
  std::size_t buffered() const { return end_ - begin_; }

 private:
  std::uint8_t* memory() { return large_.empty() ? small_.data() : large_.data(); }
  std::size_t capacity() const { return large_.empty() ? small_.size() : large_.size(); }

  std::size_t frame_bytes_max_;
  Buffer small_;
  client::Block large_;  // used instead of small_ unless it is empty
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  std::size_t wanted_ = 0;  // of the frame that is incomplete
  bool broken_ = false;
};

}  // namespace muster::host
