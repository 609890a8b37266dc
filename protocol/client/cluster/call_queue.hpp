// The calls of one pool that wait for a connection, and the order in which they get one. Calls with
// the same client id and API form a lane, in which they keep their order. The lanes take turns.
#pragma once

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace muster::client {

// A broker has separate quotas for fetched bytes, produced bytes and topic changes, so a throttle
// holds back only the API that met it.
struct Lane {
  std::string client_id;  // empty for the cluster's own
  std::int16_t api_key = 0;

  friend auto operator<=>(const Lane&, const Lane&) = default;
};

// The lanes that a broker throttles, each with the end of that.
using Holds = std::map<Lane, std::chrono::steady_clock::time_point>;

template <class Call>
class CallQueue {
 public:
  using Place = std::list<Call>::iterator;
  struct Taken {
    Call call;
    std::chrono::milliseconds throttle;  // the latest one that its lane has waited for, or zero
  };

  CallQueue(std::size_t size, const Holds& holds) : size_(size), holds_(holds) {}

  Place push(const Lane& lane, Call call) {
    const auto [entry, is_new] = lanes_.try_emplace(lane);
    if (is_new) entry->second.turn = turns_.insert(turns_.end(), &entry->first);
    return entry->second.calls.insert(entry->second.calls.end(), std::move(call));
  }
  Taken remove(const Lane& lane, Place place) {
    const auto entry = lanes_.find(lane);
    Waiting& waiting = entry->second;
    Taken taken{std::move(*place), waiting.throttle};
    waiting.calls.erase(place);
    if (waiting.calls.empty()) {
      turns_.erase(waiting.turn);
      lanes_.erase(entry);
    }
    return taken;
  }
  // Removes the call whose turn it is. Requires `ready(1) > 0`.
  Taken pop() {
    const auto turn =
        std::ranges::find_if(turns_, [&](const Lane* lane) { return room(*lane) > 0; });
    assert(turn != turns_.end());
    turns_.splice(turns_.end(), turns_, turn);
    return remove(**turn, lanes_.at(**turn).calls.begin());
  }
  // Returns nothing if no call waits, whether held or not.
  std::optional<Taken> pop_any() {
    if (lanes_.empty()) return std::nullopt;
    return remove(*turns_.front(), lanes_.at(*turns_.front()).calls.begin());
  }
  std::vector<Call> remove_if(const Lane& lane, auto test) {
    std::vector<Place> places;
    if (const auto entry = lanes_.find(lane); entry != lanes_.end()) {
      std::list<Call>& calls = entry->second.calls;
      for (auto place = calls.begin(); place != calls.end(); ++place) {
        if (test(*place)) places.push_back(place);
      }
    }
    std::vector<Call> removed;
    removed.reserve(places.size());
    for (const Place& place : places) removed.push_back(remove(lane, place).call);
    return removed;
  }
  void note_throttle(const Lane& lane, std::chrono::milliseconds time) {
    if (const auto entry = lanes_.find(lane); entry != lanes_.end()) entry->second.throttle = time;
  }

  // About how many calls could start now, counting to at most `limit`. Zero is exact.
  [[nodiscard]] std::size_t ready(std::size_t limit) const {
    limit = std::min(limit, size_ - in_flight_);
    std::size_t count = 0;
    for (auto turn = turns_.begin(); turn != turns_.end() && count < limit; ++turn) {
      count += std::min(room(**turn), lanes_.at(**turn).calls.size());
    }
    return std::min(count, limit);
  }

  void started(const Lane& lane) {
    ++in_flight_;
    ++in_flight_by_id_[lane.client_id];
  }
  void ended(const Lane& lane) {
    assert(in_flight_ > 0);
    --in_flight_;
    if (--in_flight_by_id_.at(lane.client_id) == 0) in_flight_by_id_.erase(lane.client_id);
  }
  [[nodiscard]] bool any_in_flight() const { return in_flight_ > 0; }

 private:
  struct Waiting {
    std::list<Call> calls;  // never empty
    std::list<const Lane*>::iterator turn;
    std::chrono::milliseconds throttle{0};
  };

  // A client's id gets half of the pool.
  [[nodiscard]] std::size_t room(const Lane& lane) const {
    if (holds_.contains(lane)) return 0;
    const std::size_t share = lane.client_id.empty() ? size_ : std::max<std::size_t>(size_ / 2, 1);
    const auto used = in_flight_by_id_.find(lane.client_id);
    return used == in_flight_by_id_.end() ? share : share - used->second;
  }

  const std::size_t size_;
  const Holds& holds_;
  std::map<Lane, Waiting> lanes_;
  std::list<const Lane*> turns_;  // the keys of lanes_; the first has waited longest
  std::size_t in_flight_ = 0;
  std::map<std::string, std::size_t> in_flight_by_id_;
};

}  // namespace muster::client
