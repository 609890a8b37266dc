// A broker run by hand: logs of batches, Fetch with its long poll, ListOffsets. Tests only; one
// thread.
#pragma once

#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/testing/fake_decision.hpp>
#include <muster/testing/fake_metadata.hpp>

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "letter_topics.hpp"

namespace muster::share {

struct FakeLog {
  struct Batch {
    std::int64_t base_offset;
    std::int64_t last_offset;
    std::int64_t timestamp;
    protocol::Buffer bytes;
  };

  std::int64_t start = 0;
  std::int64_t end = 0;
  std::int64_t open_from = INT64_MAX;  // the first offset of an open transaction
  std::vector<Batch> batches;
  std::vector<protocol::FetchResponse::AbortedTransaction> aborted;
  std::int16_t error = 0;          // of every Fetch
  std::int16_t offsets_error = 0;  // of every ListOffsets
};

class FakeBroker {
 public:
  explicit FakeBroker(testing::FakeMetadata& metadata) : letters(metadata), metadata_(metadata) {}

  FakeLog& log(std::string_view topic, std::int32_t partition) {
    return logs_[{std::string(topic), partition}];
  }

  struct Produced {
    int records = 1;
    std::int64_t timestamp = 1;
    std::int64_t producer = -1;  // of a transaction
  };
  // One batch. Returns its first offset.
  std::int64_t produce(std::string_view topic, std::int32_t partition, const Produced& what);
  void mark(std::string_view topic, std::int32_t partition, std::int64_t producer, bool commit);
  // The batch with this offset is gone, as after a compaction.
  void compact(std::string_view topic, std::int32_t partition, std::int64_t offset);

  LetterTopics letters;
  bool is_paused = false;                    // it responds to no call
  std::size_t fetched_bytes = 0;             // of records in the newest answer to a Fetch
  int fetches = 0;                           // Fetch calls so far
  std::int32_t longest_poll_ms = INT32_MAX;  // the gateway ends a poll early
  std::int16_t missing_topic_error = 100;    // of Metadata, for an id that the snapshot lacks
  std::map<std::string, std::int32_t> throttle_ms;  // of every Fetch, by client id
  std::vector<std::string> client_ids;              // of all calls so far

  struct Pending {
    testing::Call call;
    std::int64_t due_ms;  // of its long poll
  };
  std::deque<Pending> pending;

  void take(const testing::Call& call, std::int64_t now_ms);
  // The first pending call that is answered by now, and its answer.
  std::optional<std::pair<std::uint64_t, protocol::Buffer>> answer(std::int64_t now_ms);
  [[nodiscard]] std::optional<std::int64_t> next_due_ms() const;
  // As a test sees the Fetch calls that wait: "a:0@5 a:1@0".
  [[nodiscard]] std::string reading() const;

 private:
  std::optional<protocol::Buffer> fetch(const Pending& asked, std::int64_t now_ms);
  protocol::Buffer list_offsets(const testing::Call& call);
  protocol::Buffer describe_topics(const testing::Call& call);
  [[nodiscard]] std::string name_of(const protocol::Uuid& id) const;

  testing::FakeMetadata& metadata_;
  std::map<std::pair<std::string, std::int32_t>, FakeLog> logs_;
};

}  // namespace muster::share
