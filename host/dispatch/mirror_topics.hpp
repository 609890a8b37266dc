// Writes what shards commit into the internal topics, through the broker's own Produce.
//
// Threads: [any]. One request is in flight per partition, so that a partition has its shard's
// order.
//
// Queued records are sent in batches, which are halved while the broker finds them too large. After
// a retriable error their appends fail, but the records stay queued and precede the partition's
// next append. The clients' retries thus drive the mirror's.
#pragma once

#include "dispatch/coordinator_kinds.hpp"
#include "runtime/kafka_error.hpp"
#include "runtime/metadata.hpp"
#include "runtime/mirror.hpp"
#include "runtime/ports.hpp"

#include <base/log_throttle.hpp>

#include <deque>
#include <map>
#include <mutex>

namespace muster::host {

class MirrorTopics : public Mirror {
 public:
  struct Parts {
    Caller* caller = nullptr;
    Executor* executor = nullptr;
    Clock* clock = nullptr;
    Metadata* metadata = nullptr;
    Observer* observer = nullptr;
    std::vector<CoordinatorKind> kinds;  // their topics are made where they are missing
  };

  explicit MirrorTopics(const Parts& parts) : parts_(parts) {}

  void append(std::uint32_t shard, std::vector<MirrorRecord> records, Done done) override;
  // Sends the records that earlier errors have left queued.
  void retry();
  // Whether a request is in flight or about to be sent.
  [[nodiscard]] bool busy();

 private:
  using Place = std::pair<std::string, std::uint32_t>;  // topic, partition
  // Below Kafka's default max.message.bytes.
  static constexpr std::size_t max_batch_bytes = 1'000'000;
  // What a partition keeps after an error. No client was told that these records were written.
  static constexpr std::size_t max_backlog_bytes = 1 << 20;

  struct Append {
    Done done;  // empty once it is due
    std::size_t unwritten = 0;
  };
  struct Entry {
    Buffer key;
    std::optional<Buffer> value;
    std::shared_ptr<Append> append;

    [[nodiscard]] std::size_t bytes() const { return key.size() + (value ? value->size() : 0); }
  };
  using Outcomes = std::vector<std::pair<Done, bool>>;
  struct Queue {
    std::deque<Entry> entries;
    std::size_t batch_limit = max_batch_bytes;
    std::size_t sent_records = 0;  // the first entries
    std::size_t sent_bytes = 0;
    bool in_flight = false;
  };

  // NULL: the topic exists, or is none that is made here.
  const CoordinatorKind* missing(std::string_view topic, const MetadataSnapshot& snapshot) const;
  Place place_of(const MirrorRecord& record, const MetadataSnapshot& snapshot) const;
  void wake(const Place& place, Queue& queue);
  void start_sending(const Place& place);
  void send_next(const Place& place);
  void on_response(const Place& place, Error error);
  static void settle(Append& append, bool written, Outcomes& outcomes);
  static void remove_sent(Queue& queue, bool written, Outcomes& outcomes);
  static std::size_t keep_backlog(Queue& queue, Outcomes& outcomes);
  void handle_error(const Place& place, Error error, Outcomes& outcomes);

  Parts parts_;
  std::mutex mutex_;  // guards what follows, and every Append
  base::LogThrottle failure_log_{1, 10'000};
  std::size_t dropped_ = 0;
  std::map<Place, Queue> queues_;
};

}  // namespace muster::host
