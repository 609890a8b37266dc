// The heartbeats to which one connection can respond without entering a shard, because they repeat
// a request whose response still holds. See docs/decisions/repeated-heartbeats.md.
#pragma once

#include <muster/abi/request.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/answer.hpp"
#include "runtime/heartbeat_pace.hpp"

namespace muster::host {

class ShardCore;

// A shard and a connection share it, and change only `heard_ms`.
struct Repeat {
  static constexpr std::int64_t ended = INT64_MIN;

  // Both sides exchange it, so the shard learns of every heartbeat that the connection confirms.
  std::atomic<std::int64_t> heard_ms{ended};
  std::int64_t timeout_ms = 0;  // of the session
  std::int64_t until_ms = 0;
  const ShardCore* shard = nullptr;
  PacedInterval interval;
  ReplyTiming timing;
  std::int16_t api_key = 0;
  std::int16_t version = 0;
  std::uint16_t body_size = 0;
  std::uint16_t client_id_size = 0;
  std::uint16_t group_size = 0;
  std::string bytes;  // those three and the response, together to save cache misses
};

// Not thread-safe.
class Repeats {
 public:
  // A client has one member on a connection, but a proxy may have many.
  static constexpr std::size_t max_count = 32;
  static constexpr std::size_t max_bytes = 1024;

  // While it lives, a shard that decides the request on this thread can add a repeat for it.
  class Offer {
   public:
    Offer(Repeats& repeats, const muster_request& request)
        : repeats_(repeats), request_(request.id), outer_(std::exchange(current, this)) {}
    ~Offer() { current = outer_; }
    Offer(const Offer&) = delete;
    Offer& operator=(const Offer&) = delete;

   private:
    friend class Repeats;

    static inline thread_local const Offer* current = nullptr;
    Repeats& repeats_;
    std::uint64_t request_;
    const Offer* outer_;
  };

  // Returns a repeat for the shard to complete, or null if there is no offer or no room.
  [[nodiscard]] static std::shared_ptr<Repeat> add(const muster_request& request, Bytes response);

  [[nodiscard]] bool has_any_of(std::int16_t api_key) const { return api_key == api_key_; }
  // Renews the member's session, if it returns a response. That is valid until the next call or
  // offer. All earlier requests of the connection must have their responses.
  [[nodiscard]] std::optional<Bytes> respond(const muster_request& request, ReplyTiming timing,
                                             std::int64_t now_ms);

 private:
  struct Entry {
    std::size_t hash;  // of the body
    std::shared_ptr<Repeat> repeat;
  };

  Entry* place_for(std::size_t hash);

  std::vector<Entry> entries_;
  PaceCount count_;
  std::uint32_t turn_ = 0;
  std::int16_t api_key_ = -1;  // of the newest entry
};

}  // namespace muster::host
