// Writes requests to an upstream connection, and keeps a copy of whatever the socket does not take
// at once. The host's limit on a connection's unanswered requests bounds the copies.
#pragma once

#include <list>
#include <memory>
#include <optional>
#include <vector>

#include <client/block.hpp>
#include <client/stream.hpp>
#include <muster/sdk/broker.hpp>

namespace muster::gateway {

class RequestQueue {
 public:
  using BodyOwner = std::shared_ptr<const std::vector<std::uint8_t>>;

  // Tries to write at once, unless `stream` is null or earlier requests wait. `unanswered` belongs
  // to a request that gets no response. It ends when the request has been written, so that the host
  // keeps counting the request until then. If `owner` holds the body, that is not copied.
  [[nodiscard]] client::IoStatus push(client::Stream* stream, sdk::Bytes header, sdk::Bytes body,
                                      std::optional<sdk::Answer> unanswered, BodyOwner owner = {});
  // Writes until the queue is empty, for which it returns `ok`, or until the stream takes no more.
  [[nodiscard]] client::IoStatus flush(client::Stream& stream);
  [[nodiscard]] bool empty() const { return unsent_.empty(); }

 private:
  struct Unsent {
    client::Block bytes;
    std::optional<sdk::Answer> unanswered;
    BodyOwner owner;
    sdk::Bytes owned_rest;  // follows `bytes`
  };

  std::list<Unsent> unsent_;
  std::size_t sent_ = 0;  // of the first
};

}  // namespace muster::gateway
