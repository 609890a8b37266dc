// What became of the records that a share group could not process: its dead letters, and the
// records that were given up without one. No decision depends on it, and a load forgets it. [shard]
#pragma once

#include <base/log_throttle.hpp>
#include <muster/sdk/host.hpp>

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "metrics/measures.hpp"
#include "partition/outcome.hpp"
#include "topic_partition.hpp"

namespace muster::share {

class DeliveryStep;

enum class Loss : std::uint8_t { delivery_limit, rejected, dead_letter_failed, deleted };
inline constexpr std::array<std::string_view, 4> loss_names{"delivery_limit", "rejected",
                                                            "dead_letter_failed", "deleted"};
using LossCounts = std::array<std::int64_t, loss_names.size()>;

// These are Kafka's metrics of dead letters.
enum class LetterMeter : std::uint8_t { records, requests, failed_requests };

// Dead letters whose latest attempt has failed.
struct WaitingLetters {
  std::int64_t count = 0;
  std::string problem;
};

// A series exists from its first count until this is destroyed.
class GroupFailures {
 public:
  GroupFailures(const sdk::Host& host, std::string_view group)
      : host_(host), label_(sdk::label("group", group)) {}

  void count(LetterMeter meter, std::int64_t more);
  void count(Loss cause, std::int64_t records);
  // Returns whether the partition's problem is a new one.
  bool wait(const TopicPartition& id, WaitingLetters letters);
  void end_wait(const TopicPartition& id);
  // Those of all partitions, with the problem of the first.
  [[nodiscard]] WaitingLetters waiting() const;
  [[nodiscard]] const LossCounts& given_up() const { return given_up_; }
  [[nodiscard]] bool may_log(std::int64_t monotonic_ms) { return log_.allows(monotonic_ms); }

 private:
  const sdk::Host& host_;
  std::string label_;
  std::array<std::optional<sdk::OwnedMetric>, 3> letters_;
  std::array<std::optional<sdk::OwnedMetric>, loss_names.size()> losses_;
  LossCounts given_up_{};
  std::map<TopicPartition, WaitingLetters> waiting_;
  std::optional<Level> waiting_level_;
  base::LogThrottle log_{10, 10'000};
};

// These count nothing for a group that has been deleted while its letters were on their way.
void count_letters(const DeliveryStep& step, LetterMeter meter, std::int64_t more = 1);
// A problem is logged once, and as an error if it will not pass by itself.
void report_waiting(const DeliveryStep& step, const TopicPartition& id,
                    const WaitingLetters& letters, bool needs_operator);
void end_waiting(const DeliveryStep& step, const TopicPartition& id);
// `why` explains a failed dead letter.
void report_loss(const DeliveryStep& step, const TopicPartition& id, Loss cause,
                 std::span<const DeadLetters> records, std::string_view why = {});
// Reports the offsets below `log_start` that still waited for a consumer, each once.
void report_deleted(const DeliveryStep& step, const TopicPartition& id, std::int64_t log_start);

}  // namespace muster::share
