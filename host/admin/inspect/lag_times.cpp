#include "admin/inspect/lag_times.hpp"

#include "admin/inspect/client.hpp"
#include "admin/inspect/first_readable.hpp"
#include "admin/inspect/log_offsets.hpp"
#include "config/muster_apis.hpp"

#include <muster/protocol/crc32c.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/inspect_groups_request.hpp>
#include <muster/protocol/messages/inspect_groups_response.hpp>
#include <muster/protocol/record_batch.hpp>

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
constexpr int most_fetches_of_a_row = 8;
// A topic can be created again, so no timestamp is trusted for longer.
constexpr std::int64_t known_lifetime_ms = 300'000;
constexpr std::size_t most_known = 100'000;

// The first record of a compressed batch stands for all, so that nothing is decompressed.
std::int64_t timestamp_at(const protocol::RecordBatchView& batch, std::int64_t offset) {
  if (batch.compression() == protocol::Compression::none) {
    protocol::RecordReader reader(batch.records(), batch.record_count());
    for (protocol::Record record; reader.next(record);) {
      if (batch.offset_of(record) >= offset) return batch.timestamp_of(record);
    }
  }
  return batch.has_delete_horizon() ? batch.max_timestamp() : batch.timestamp_of({});
}

}  // namespace
}  // namespace lag_times

class RecordTimes::Reading {
 public:
  Reading(RecordTimes& times, Client& client, std::int64_t now_ms)
      : times_(times), client_(client), now_ms_(now_ms) {}

  std::string read(std::span<OffsetRow* const> rows) {
    for (OffsetRow* row : rows) {
      if (row->lag() == 0) row->lag_ms = 0;
      if (row->lag() > 0 && row->committed) open_.push_back({row, *row->committed, &client_});
    }
    std::ranges::stable_sort(open_, std::greater{}, [](const Open& one) { return one.row->lag(); });
    while (true) {
      std::map<Place, Open> batch = take_batch();
      if (batch.empty()) break;
      if (times_.charge(0) <= 0) {
        note("the budget for reading records is used up");
        break;
      }
      times_.charge(least_request_bytes);
      fetch(batch);
    }
    return problem_.empty() ? problem_ : "some lag in seconds is missing: " + problem_;
  }

 private:
  using Place = std::pair<std::string_view, std::int32_t>;
  struct Open {
    OffsetRow* row;
    std::int64_t offset;
    Client* broker;
    std::int32_t limit_bytes = lag_times::first_limit_bytes;
    int fetches = 0;

    [[nodiscard]] Position position() const { return {row->topic, row->partition, offset}; }
  };

  void note(std::string why) {
    if (problem_.empty()) problem_ = std::move(why);
  }
  void fail(const Open& one, const std::string& why) {
    note(one.row->topic + "-" + std::to_string(one.row->partition) + ": " + why);
  }

  // Returns whether what is known settles the row.
  bool settle(Open& one) {
    // A share group reports its lag without an end.
    const std::int64_t end = one.row->end.value_or(INT64_MAX);
    while (one.offset < end) {
      const auto found = times_.find(one.position());
      if (!found) return false;
      if (!found->timestamp_ms) {
        one.offset = found->next;
        continue;
      }
      if (*found->timestamp_ms < 0) {
        fail(one, "its record has no timestamp");
      } else {
        one.row->lag_ms = std::max<std::int64_t>(now_ms_ - *found->timestamp_ms, 0);
      }
      return true;
    }
    one.row->lag_ms = 0;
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
      // A partition whose batches are that large fills a response by itself.
      const bool is_large = one.limit_bytes == lag_times::response_bytes;
      if (is_large && !batch.empty()) {
        later.push_back(one);
      } else if (one.fetches++ == lag_times::most_fetches_of_a_row) {
        fail(one, "no record was found");
      } else if ((!batch.empty() && batch.begin()->second.broker != one.broker) ||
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
        if (partition.error_code == code_of(Error::offset_out_of_range)) {
          truncated[one.row->topic].push_back(one.row->partition);
        } else if (partition.error_code == code_of(Error::not_leader_or_follower) &&
                   !client_.is_local()) {
          elsewhere[one.row->topic].push_back(one.row->partition);
        } else if (partition.error_code != 0) {
          fail(one, error_name(partition.error_code));
          batch.erase(asked);
        } else {
          take(one, partition.records.value_or(protocol::Bytes{}));
        }
      }
    }
    skip_to_starts(truncated, batch);
    find_leaders(elsewhere, batch);
    for (const auto& [place, one] : batch) open_.push_back(one);
  }

  // Transaction markers are no records: some consumers never commit the offset after one.
  void take(Open& one, protocol::Bytes records) {
    times_.charge(std::ssize(records));
    Found found{std::nullopt, one.offset};
    for (const protocol::RecordBatchView& batch : protocol::Batches(records)) {
      if (batch.next_offset() <= found.next) continue;
      if (!batch.is_control() && batch.record_count() > 0) {
        found.timestamp_ms = lag_times::timestamp_at(batch, one.offset);
        break;
      }
      found.next = batch.next_offset();
    }
    if (found.timestamp_ms || found.next > one.offset) return times_.keep(one.position(), found);
    one.limit_bytes = std::min(one.limit_bytes * 16, lag_times::response_bytes);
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

// A consumer that keeps up commits within this time.
bool may_be_stuck(const OffsetRow& row) { return row.lag_ms >= 10'000; }

void find_stuck(Client& client, GroupDescription& description) {
  protocol::InspectGroupsRequest request;
  request.group_ids = {description.group.id};
  std::vector<OffsetRow*> watched;
  for (OffsetRow& row : description.offsets) {
    if (!may_be_stuck(row) || row.member.empty() || watched.size() == inspected_positions_max)
      continue;
    const std::string owner = row.topic + " " + std::to_string(row.partition) + " " + row.member;
    const std::uint64_t checksum =
        protocol::crc32c({reinterpret_cast<const std::uint8_t*>(owner.data()), owner.size()});
    request.positions.push_back(static_cast<std::int64_t>(checksum << 32U) ^
                                row.committed.value_or(0));
    watched.push_back(&row);
  }
  if (watched.empty()) return;
  const auto reply = client.ask<protocol::InspectGroupsResponse>(request);
  if (!reply || reply->message.groups.empty()) return;
  const auto& stuck_ms = reply->message.groups.front().stuck_ms;
  for (std::size_t i = 0; i < std::min(stuck_ms.size(), watched.size()); ++i) {
    if (stuck_ms[i] >= 0) watched[i]->stuck_ms = stuck_ms[i];
  }
}

void read_lag_times(Client& client, RecordTimes& times, GroupDescription& description,
                    std::int64_t now_ms) {
  std::vector<OffsetRow*> rows;
  rows.reserve(description.offsets.size());
  for (OffsetRow& row : description.offsets) rows.push_back(&row);
  description.lag_times_unknown = times.read(client, rows, now_ms);
  find_stuck(client, description);
}

}  // namespace muster::host
