#include "admin/operations/lag_times.hpp"

#include "admin/operations/client.hpp"
#include "admin/operations/first_readable.hpp"
#include "admin/operations/log_offsets.hpp"

#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

#include <algorithm>
#include <deque>
#include <utility>

namespace muster::host {
namespace lag_times {
namespace {

constexpr std::size_t partitions_per_fetch = 64;
// A broker returns a batch that exceeds its partition's limit only if it is the response's first.
// So the limit starts small, and grows for a partition that got nothing.
constexpr std::int32_t first_limit_bytes = 2 << 10;
constexpr std::int32_t response_bytes = 2 << 20;
constexpr int most_fetches_of_a_row = 8;  // that bring it no further
// Compaction can remove a record, so no timestamp is trusted for longer.
constexpr std::int64_t known_lifetime_ms = 300'000;
constexpr std::size_t most_known = 100'000;

}  // namespace
}  // namespace lag_times

class RecordTimes::Reading {
 public:
  Reading(RecordTimes& times, Client& client, std::int64_t now_ms)
      : times_(times), client_(client), now_ms_(now_ms) {}

  std::string read(std::span<OffsetRow* const> rows) {
    for (OffsetRow* row : rows) {
      if (row->lag() == 0) finish(*row, Backlog::none);
      if (row->lag() > 0) {
        open_.push_back({row, std::max(row->position().value_or(0), row->start), &client_});
      }
    }
    find_topic_ids();
    for (Open& one : open_) one.is_overdue = times_.was_postponed(one.first_position());
    std::ranges::stable_sort(open_, std::greater{}, [](const Open& one) {
      return std::pair(one.is_overdue, one.row->lag());
    });
    for (auto batch = take_batch(); !batch.empty(); batch = take_batch()) {
      times_.charge(least_request_bytes);
      fetch(batch);
    }
    return problem_.empty() ? problem_ : std::string(lag_times_missing) + problem_;
  }

 private:
  using Place = std::pair<std::string_view, std::int32_t>;
  struct Open {
    OffsetRow* row;
    std::int64_t offset;
    Client* broker;
    protocol::Uuid topic_id = {};
    std::int32_t limit_bytes = lag_times::first_limit_bytes;
    int fetches = 0;
    bool is_overdue = false;

    [[nodiscard]] Position position() const {
      return {row->topic, topic_id, row->partition, offset, row->reads_uncommitted};
    }
    [[nodiscard]] Position first_position() const {
      return {row->topic, topic_id, row->partition, row->position().value_or(0), false};
    }
    [[nodiscard]] bool shares_fetch_with(const Open& other) const {
      return broker == other.broker && row->reads_uncommitted == other.row->reads_uncommitted;
    }
  };

  // For a row with nothing that the group could read now.
  static void finish(OffsetRow& row, Backlog backlog) {
    row.backlog = backlog;
    row.lag_ms = 0;
  }

  // What is remembered of a topic must not pass to a new one of the same name.
  void find_topic_ids() {
    std::map<std::string_view, protocol::Uuid> ids;
    for (const Open& one : open_) ids.try_emplace(one.row->topic);
    if (ids.empty()) return;
    protocol::MetadataRequest request;
    request.allow_auto_topic_creation = false;
    for (const auto& [name, id] : ids) request.topics->emplace_back().name = name;
    const auto reply = client_.ask<protocol::MetadataResponse>(request);
    if (!reply) {
      open_.clear();
      return note(reply.error().what);
    }
    for (const auto& topic : reply->message.topics) ids[topic.name.value_or("")] = topic.topic_id;
    for (Open& one : open_) one.topic_id = ids[one.row->topic];
  }

  void note(std::string why) {
    if (problem_.empty()) problem_ = std::move(why);
  }
  void fail(const Open& one, const std::string& why) {
    note(one.row->topic + "-" + std::to_string(one.row->partition) + ": " + why);
  }

  // Returns whether what is known settles the row.
  bool settle(Open& one) {
    // A share group reports its lag even without an end.
    const std::int64_t end = one.row->end.value_or(INT64_MAX);
    while (one.offset < end) {
      const auto found = times_.find(one.position());
      if (!found) return false;
      if (!found->timestamp_ms) {
        one.offset = found->next;
        continue;
      }
      one.row->backlog = Backlog::readable;
      if (*found->timestamp_ms >= 0) {
        one.row->lag_ms = std::max<std::int64_t>(now_ms_ - *found->timestamp_ms, 0);
      }
      return true;
    }
    finish(*one.row, Backlog::none);
    return true;
  }

  // A Fetch goes to one broker, and names a partition once.
  std::map<Place, Open> take_batch() {
    std::map<Place, Open> batch;
    std::vector<Open> later;
    while (!open_.empty() && batch.size() + later.size() < lag_times::partitions_per_fetch) {
      Open one = open_.front();
      open_.pop_front();
      if (settle(one)) continue;
      if (times_.charge(0) <= (one.is_overdue ? -overdraft_bytes : 0)) {
        times_.postpone(one.first_position());
        continue;
      }
      // A partition whose batches are that large fills a response by itself.
      const bool is_large = one.limit_bytes == lag_times::response_bytes;
      if (is_large && !batch.empty()) {
        later.push_back(one);
      } else if (one.fetches++ == lag_times::most_fetches_of_a_row) {
        fail(one, "no record was found");
      } else if ((!batch.empty() && !batch.begin()->second.shares_fetch_with(one)) ||
                 !batch.try_emplace({one.row->topic, one.row->partition}, one).second) {
        --one.fetches;
        later.push_back(one);
      } else if (is_large) {
        break;
      }
    }
    open_.insert(open_.end(), later.begin(), later.end());
    return batch;
  }

  void fetch(std::map<Place, Open>& batch) {
    protocol::FetchRequest request;
    request.isolation_level = static_cast<std::int8_t>(batch.begin()->second.row->reads_uncommitted
                                                           ? ReadIsolation::read_uncommitted
                                                           : ReadIsolation::read_committed);
    request.max_bytes = lag_times::response_bytes;
    for (const auto& [place, one] : batch) {
      if (request.topics.empty() || request.topics.back().topic != place.first) {
        request.topics.emplace_back().topic = place.first;
      }
      auto& partition = request.topics.back().partitions.emplace_back();
      partition.partition = place.second;
      partition.fetch_offset = one.offset;
      partition.partition_max_bytes = one.limit_bytes;
    }
    const auto reply =
        batch.begin()->second.broker->ask<protocol::FetchResponse>(request, newest_fetch_by_name);
    if (!reply) {
      open_.clear();  // so that a silent upstream costs one timeout
      return note(reply.error().what);
    }
    TopicPartitions truncated;
    TopicPartitions elsewhere;
    for (const auto& topic : reply->message.responses) {
      for (const auto& partition : topic.partitions) {
        const auto asked = batch.find({topic.topic, partition.partition_index});
        if (asked == batch.end()) continue;
        Open& one = asked->second;
        if (needs_leader(one, partition)) {
          elsewhere[one.row->topic].push_back(one.row->partition);
        } else if (partition.error_code == code_of(Error::offset_out_of_range)) {
          truncated[one.row->topic].push_back(one.row->partition);
        } else if (partition.error_code != 0) {
          fail(one, error_name(partition.error_code));
          batch.erase(asked);
        } else if (!take(one, partition)) {
          batch.erase(asked);
        }
      }
    }
    skip_to_starts(truncated, batch);
    find_leaders(elsewhere, batch);
    // These go first, so that the budget is not spent on first attempts alone.
    for (const auto& [place, one] : batch) open_.push_front(one);
  }

  // A follower responds too, but may lack the newest records.
  [[nodiscard]] bool needs_leader(const Open& one,
                                  const protocol::FetchResponse::PartitionData& fetched) const {
    if (client_.is_local()) return false;
    return fetched.error_code == code_of(Error::not_leader_or_follower) ||
           (one.broker == &client_ && one.fetches == 1 &&
            fetched.high_watermark < one.row->end.value_or(0));
  }

  // Returns whether the row is still open.
  bool take(Open& one, const protocol::FetchResponse::PartitionData& fetched) {
    const protocol::Bytes records = fetched.records.value_or(protocol::Bytes{});
    times_.charge(std::ssize(records));
    OffsetRow& row = *one.row;
    const Readable found = readable_in(fetched, one.offset);
    const std::int64_t end = row.reads_uncommitted || fetched.last_stable_offset < 0
                                 ? fetched.high_watermark
                                 : fetched.last_stable_offset;
    if (found.batch) {
      times_.keep(one.position(), {found.timestamp_ms});
    } else if (found.offset > one.offset) {
      times_.keep(one.position(), {std::nullopt, found.offset});
      one.fetches = 0;
    } else if (row.committed > end && end < fetched.high_watermark) {
      row.reads_uncommitted = true;  // It has passed the start of an open transaction.
    } else if (one.offset >= end) {
      finish(row, end < fetched.high_watermark ? Backlog::open_transaction : Backlog::none);
      return false;
    } else if (records.empty() && one.limit_bytes == lag_times::response_bytes) {
      times_.keep(one.position(), {std::nullopt, end});  // Compaction has left nothing.
    }
    one.limit_bytes = std::min(one.limit_bytes * 16, lag_times::response_bytes);
    return true;
  }

  void skip_to_starts(const TopicPartitions& partitions, std::map<Place, Open>& batch) {
    if (partitions.empty()) return;
    for (const auto& [place, start] :
         list_offsets(client_, partitions, earliest_timestamp).value_or(PartitionOffsets{})) {
      const auto asked = batch.find(place);
      if (asked == batch.end() || !start || *start <= asked->second.offset) continue;
      times_.keep(asked->second.position(), {std::nullopt, *start});
    }
  }

  void find_leaders(const TopicPartitions& partitions, std::map<Place, Open>& batch) {
    if (partitions.empty()) return;
    const auto leaders = split_by_leader(client_, partitions);
    if (!leaders) return;
    for (const auto& [address, led] : *leaders) {
      const auto broker = client_.broker(address);
      for (const auto& [topic, indexes] : led) {
        for (const std::int32_t index : indexes) {
          if (broker) batch.at({topic, index}).broker = *broker;
        }
      }
    }
  }

  RecordTimes& times_;
  Client& client_;
  const std::int64_t now_ms_;
  std::deque<Open> open_;
  std::string problem_;
};

std::string RecordTimes::read(Client& client, std::span<OffsetRow* const> rows,
                              std::int64_t now_ms) {
  {
    const std::lock_guard lock(mutex_);
    const std::int64_t passed_ms = std::clamp<std::int64_t>(now_ms - refilled_ms_, 0, 3'600'000);
    budget_ = std::min(budget_ + passed_ms * bytes_per_second / 1000, burst_bytes);
    refilled_ms_ = now_ms;
    if (std::abs(now_ms - known_since_ms_) > lag_times::known_lifetime_ms ||
        known_.size() > lag_times::most_known) {
      known_.clear();
      known_since_ms_ = now_ms;
    }
  }
  return Reading(*this, client, now_ms).read(rows);
}

std::optional<RecordTimes::Found> RecordTimes::find(const Position& position) {
  const std::lock_guard lock(mutex_);
  const auto found = known_.find(position);
  return found == known_.end() ? std::nullopt : std::optional(found->second);
}

void RecordTimes::keep(Position position, const Found& found) {
  const std::lock_guard lock(mutex_);
  known_[std::move(position)] = found;
}

std::int64_t RecordTimes::charge(std::int64_t bytes) {
  const std::lock_guard lock(mutex_);
  return budget_ -= bytes;
}

void RecordTimes::postpone(Position position) {
  const std::lock_guard lock(mutex_);
  if (postponed_.size() >= lag_times::most_known) postponed_.clear();
  postponed_.insert(std::move(position));
}

bool RecordTimes::was_postponed(const Position& position) {
  const std::lock_guard lock(mutex_);
  return postponed_.erase(position) != 0;
}

}  // namespace muster::host
