// The requests that cannot be decided yet, because a verdict is missing or a protocol holds back a
// join. A connection's later requests wait behind its held one, so that they keep their order.
#pragma once

#include "runtime/shard/shard_core.hpp"
#include "runtime/verdicts.hpp"

namespace muster::host {

// A request with all that its earlier runs have found out.
struct Attempt {
  ShardRequest request;
  Inquiry inquiry{};
  std::int64_t join_deadline_ms = 0;  // 0 unless check_join has held it back
  std::optional<std::int64_t> held_since_ms = std::nullopt;
  bool may_repeat = true;  // Every callback so far has said so.
};

class HeldRequests {
 public:
  // `serve` gets the requests that are released, while the shard is active.
  HeldRequests(ShardCore& shard, std::function<void(Attempt&)> serve)
      : shard_(shard), serve_(std::move(serve)) {}

  // Takes the attempt if an earlier request of its connection is held.
  bool queue(Attempt& attempt) {
    const auto found = lines_.empty() ? lines_.end() : lines_.find(key_of(attempt));
    if (found == lines_.end()) return false;
    append(found->second, attempt);
    return true;
  }
  // Holds it until its missing verdicts have come or, without any, until `release_joins`.
  void hold(Attempt& attempt) {
    const std::uint64_t key = key_of(attempt);
    Line& line = lines_[key];
    line.number = ++last_number_;
    Attempt& held = append(line, attempt);
    if (!held.inquiry.has_misses()) {
      joins_.insert(key);
      shard_.deadlines.arm(token_of(key), held.join_deadline_ms);
      return shard_.deadlines.ask_for_wake();
    }
    const bool is_large = held.request.pending.request->body.size >= large_request_bytes;
    Inquiry::settle(std::move(held.inquiry), [=, this, number = line.number](Inquiry settled) {
      Task event = [this, key, number, inquiry = std::move(settled)]() mutable {
        const auto found = lines_.find(key);
        if (found == lines_.end() || found->second.number != number) return;
        found->second.attempts.front().inquiry = std::move(inquiry);
        release(key);
      };
      shard_.queue.push(ShardCore::Lane::ordinary, std::move(event),
                        is_large ? ShardCore::Pace::slow : ShardCore::Pace::quick);
    });
  }
  void release_joins() {
    for (const std::uint64_t key : std::set(joins_)) release(key);
  }
  void release(std::uint64_t key) {
    for (Attempt& attempt : take(key)) {
      if (shard_.serving() != nullptr) {
        serve_(attempt);
      } else {
        shard_.refuse(attempt.request, Error::coordinator_not_available, "the shard was closed");
      }
    }
  }
  // `key` is a connection's id.
  void refuse(std::uint64_t key, Error error, std::string_view why) {
    for (const Attempt& attempt : take(key)) shard_.refuse(attempt.request, error, why);
  }
  void refuse_all(Error error, std::string_view why) {
    while (!lines_.empty()) refuse(lines_.begin()->first, error, why);
  }
  void discard() { lines_.clear(); }

 private:
  struct Line {
    std::uint64_t number = 0;  // tells it from earlier lines of the same key
    std::vector<Attempt> attempts;
  };

  // Calls have no connection and no order, so each gets a key that no connection has.
  static std::uint64_t key_of(const Attempt& attempt) {
    const muster_request& request = *attempt.request.pending.request;
    return request.connection != 0 ? request.connection : ~request.id;
  }
  static ShardToken token_of(std::uint64_t key) { return {ShardToken::Kind::held, 0, key}; }
  Attempt& append(Line& line, Attempt& attempt) const {
    attempt.request.pending.keep();
    const std::int64_t now_ms = shard_.space.clock->monotonic_ms();
    attempt.inquiry.start(now_ms);
    if (!attempt.held_since_ms) attempt.held_since_ms = now_ms;
    return line.attempts.emplace_back(std::move(attempt));
  }
  std::vector<Attempt> take(std::uint64_t key) {
    if (joins_.erase(key) != 0) shard_.deadlines.cancel(token_of(key));
    auto line = lines_.extract(key);
    return line ? std::move(line.mapped().attempts) : std::vector<Attempt>();
  }

  ShardCore& shard_;
  const std::function<void(Attempt&)> serve_;
  std::map<std::uint64_t, Line> lines_;
  std::set<std::uint64_t> joins_;  // the keys of the lines that check_join holds back
  std::uint64_t last_number_ = 0;
};

}  // namespace muster::host
