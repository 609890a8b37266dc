#include "relay/request_queue.hpp"

#include <algorithm>
#include <array>

namespace muster::gateway {

client::IoStatus RequestQueue::push(client::Stream* stream, sdk::Bytes header, sdk::Bytes body,
                                    std::optional<sdk::Answer> unanswered, BodyOwner owner) {
  client::Io written;
  while (stream != nullptr && empty() && written.status == client::IoStatus::ok) {
    written = stream->write(std::array{header, body});
    const std::size_t of_header = std::min(written.bytes, header.size());
    header = header.subspan(of_header);
    body = body.subspan(written.bytes - of_header);
    if (header.empty() && body.empty()) {
      if (unanswered) unanswered->none();
      return client::IoStatus::ok;
    }
  }
  // Only a large body is worth a write of its own.
  constexpr std::size_t copied_bytes_max = std::size_t{1} << 20;
  const sdk::Bytes owned_rest = owner && body.size() > copied_bytes_max ? body : sdk::Bytes{};
  body = body.first(body.size() - owned_rest.size());
  client::Block rest(header.size() + body.size());
  // GCC 12's ranges::copy would move single bytes.
  std::copy(body.begin(), body.end(), std::copy(header.begin(), header.end(), rest.data()));
  unsent_.push_back({std::move(rest), std::move(unanswered),
                     owned_rest.empty() ? nullptr : std::move(owner), owned_rest});
  return written.status;
}

client::IoStatus RequestQueue::flush(client::Stream& stream) {
  while (!empty()) {
    const sdk::Bytes copied{unsent_.front().bytes.bytes()};
    const sdk::Bytes owned = unsent_.front().owned_rest;
    const client::Io written = stream.write(
        sent_ < copied.size() ? copied.subspan(sent_) : owned.subspan(sent_ - copied.size()));
    if (written.status != client::IoStatus::ok) return written.status;
    sent_ += written.bytes;
    if (sent_ < copied.size() + owned.size()) continue;
    // GCC 12 at -O1 would report a moved optional as uninitialized, so this takes the node.
    std::list<Unsent> finished;
    finished.splice(finished.end(), unsent_, unsent_.begin());
    sent_ = 0;
    if (auto& unanswered = finished.front().unanswered) unanswered->none();
  }
  return client::IoStatus::ok;
}

}  // namespace muster::gateway
