#include "relay/response_frames.hpp"

#include <algorithm>
#include <utility>

#include <client/framing.hpp>

namespace muster::gateway {

std::span<std::uint8_t> ResponseFrames::space(Scratch& scratch) {
  if (!partial_.empty()) return partial_.bytes().subspan(filled_);
  std::ranges::copy(size_bytes_, scratch.begin());
  unparsed_ = {scratch.data(), size_bytes_count_};
  return std::span(scratch).subspan(size_bytes_count_);
}

void ResponseFrames::arrived(std::size_t count) {
  if (!partial_.empty()) {
    filled_ += count;
  } else {
    unparsed_ = {unparsed_.data(), unparsed_.size() + count};
  }
}

client::Result<std::optional<ResponseFrames::Frame>> ResponseFrames::next(std::string_view peer) {
  if (!partial_.empty()) {
    if (filled_ < partial_.size()) return std::nullopt;
    const protocol::Bytes bytes{partial_.data(), partial_.size()};
    return Frame{bytes, std::move(partial_)};
  }
  const protocol::Bytes input = std::exchange(unparsed_, {});
  size_bytes_count_ = 0;
  if (input.size() < client::size_prefix_bytes) {
    std::ranges::copy(input, size_bytes_.begin());
    size_bytes_count_ = input.size();
    return std::nullopt;
  }
  const auto size = client::response_size(input.first(client::size_prefix_bytes), peer,
                                          relayed_response_bytes_max);
  if (!size) return std::unexpected(size.error());
  const protocol::Bytes rest = input.subspan(client::size_prefix_bytes);
  if (rest.size() >= *size) {
    unparsed_ = rest.subspan(*size);
    return Frame{rest.first(*size), {}};
  }
  partial_ = client::Block(*size);
  std::copy(rest.begin(), rest.end(), partial_.data());  // GCC 12's ranges::copy moves single bytes
  filled_ = rest.size();
  return std::nullopt;
}

}  // namespace muster::gateway
