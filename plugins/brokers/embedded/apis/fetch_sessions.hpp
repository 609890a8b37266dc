// The fetch sessions there are, at most so many. A full one gives its place to a new one that is
// worth more, as Kafka decides it: one that nobody used for two minutes, else the smallest of those
// older than that, if the new one has more partitions. Any thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <unordered_map>

#include <muster/sdk/broker.hpp>

#include "apis/fetch_session.hpp"

namespace muster::embedded {

class FetchSessions {
 public:
  using Time = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::milliseconds eviction_ms{120'000};

  FetchSessions(const sdk::Host& host, std::size_t slots) : host_(host), slots_(slots) {}

  // The id of a session of a full fetch that is about to be answered; 0: there is no room.
  std::int32_t open(const FetchPlan& plan, const FetchReads& reads, Time now);
  // Returns null unless `principal` opened that session, which holds the names of its topics.
  std::shared_ptr<FetchSession> find(std::int32_t id, std::string_view principal) const;
  void used(std::int32_t id, std::size_t partitions, Time now);
  void drop(std::int32_t id);

 private:
  struct Entry {
    std::shared_ptr<FetchSession> session;
    std::size_t partitions;
    Time created;
    Time used;
    std::string principal;
  };
  using Entries = std::unordered_map<std::int32_t, Entry>;

  std::int32_t new_id() const;
  // An entry whose place a session of so many partitions may take.
  Entries::iterator evictable(std::size_t partitions, Time now);

  const sdk::Host host_;
  const std::size_t slots_;
  mutable std::mutex mutex_;
  Entries entries_;
};

}  // namespace muster::embedded
