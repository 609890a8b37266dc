#include "net/frames.hpp"

#include "net/proxy_header.hpp"

#include <algorithm>
#include <cstring>

namespace muster::host {
namespace {

constexpr std::size_t first_bytes = 4u << 10;
constexpr std::size_t medium_bytes = 64u << 10;
constexpr std::size_t length_bytes = 4;

}  // namespace

std::span<std::uint8_t> Frames::space() {
  if (begin_ != 0) {
    std::memmove(memory(), memory() + begin_, end_ - begin_);
    end_ -= begin_;
    begin_ = 0;
  }
  if (end_ == 0) large_ = {};
  if (small_.empty()) small_.resize(first_bytes);
  if (end_ == capacity()) {
    const std::size_t whole = large_frame_bytes();
    // A caller that has not taken the frames that are whole just needs more room.
    client::Block larger(whole != 0 ? whole : std::max(medium_bytes, 2 * end_));
    std::memcpy(larger.data(), memory(), end_);
    large_ = std::move(larger);
  }
  return {memory() + end_, capacity() - end_};
}

std::size_t Frames::large_frame_bytes() const {
  const std::size_t whole = length_bytes + wanted_;
  return buffered() >= medium_bytes && whole > buffered() ? whole : 0;
}

void Frames::put_back(Bytes frame) { begin_ -= length_bytes + frame.size(); }

bool Frames::begins_like_tls() {
  return buffered() >= 2 && memory()[begin_] == 0x16 && memory()[begin_ + 1] == 0x03;
}

bool Frames::begins_like_proxy_header() {
  return has_proxy_signature({memory() + begin_, buffered()});
}

void Frames::clear() {
  large_ = {};
  begin_ = end_ = wanted_ = 0;
}

std::optional<Bytes> Frames::next() {
  wanted_ = 0;
  if (broken_ || end_ - begin_ < length_bytes) return std::nullopt;
  const std::uint8_t* const at = memory() + begin_;
  const std::uint32_t size = std::uint32_t{at[0]} << 24 | std::uint32_t{at[1]} << 16 |
                             std::uint32_t{at[2]} << 8 | std::uint32_t{at[3]};
  // Negative lengths are huge as unsigned ones.
  if (size == 0 || size > frame_bytes_max_) {
    broken_ = true;
    return std::nullopt;
  }
  wanted_ = size;
  if (end_ - begin_ - length_bytes < size) {
    // Under a high limit, the signature passes for the length of a frame that never arrives.
    broken_ = begins_like_proxy_header();
    return std::nullopt;
  }
  begin_ += length_bytes + size;
  return Bytes(at + length_bytes, size);
}

}  // namespace muster::host
