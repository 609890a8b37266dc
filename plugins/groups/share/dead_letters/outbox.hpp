// The records of one share partition that are on their way to the dead-letter topic of its group,
// in the order in which they were given up, and how far the sending of the first of them is. A
// value; owner: the shard's outboxes. [shard]
#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "partition/outcome.hpp"

namespace muster::share {

// What is asked of the broker for them, in this order; only what is needed.
enum class LetterCall : std::int8_t {
  none = 0,            // a timer brings the next one
  configs = 1,         // DescribeConfigs: whether the topic takes dead letters, and how large
  creation = 2,        // CreateTopics
  records = 3,         // Fetch: what the records say, for groups that want copies
  letters = 4,         // Produce
  plain_creation = 5,  // CreateTopics again, for a broker without the dead-letter config
};

struct Sending {
  LetterCall call = LetterCall::none;
  std::uint64_t token = 0;           // of the call
  std::int64_t records = 0;          // the first so many, that it is about
  std::int32_t failures = 0;         // in a row, which sets the pause
  std::int32_t max_batch_bytes = 0;  // that the topic takes

  static auto fields(auto& self) {
    return std::tie(self.call, self.token, self.records, self.failures, self.max_batch_bytes);
  }
  friend bool operator==(const Sending&, const Sending&) = default;
};

class Outbox {
 public:
  void add(std::span<const DeadLetters> letters);
  // The first so many records are done with: sent, or given up.
  void drop(std::int64_t records);

  [[nodiscard]] const std::deque<DeadLetters>& letters() const { return letters_; }
  [[nodiscard]] std::int64_t record_count() const;
  [[nodiscard]] std::vector<DeadLetters> first(std::int64_t records) const;

  Sending sending;
  std::string client_id;  // whose quota the calls count against: the last to give up a record

 private:
  std::deque<DeadLetters> letters_;
};

constexpr std::int64_t count_of(const DeadLetters& letters) {
  return letters.last_offset - letters.first_offset + 1;
}

}  // namespace muster::share
