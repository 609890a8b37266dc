// What the admin API shows of a share group. [shard]
#include <muster/sdk/report.hpp>

#include <cstddef>
#include <optional>
#include <ranges>

#include "shard.hpp"

namespace muster::share {
namespace {

constexpr std::ptrdiff_t max_reported_partitions = 1000;

// `leader` is null while nobody fetches the partition.
void report_window(sdk::JsonWriter& json, const Leader* leader, const StoredState& stored) {
  const bool is_held = leader != nullptr && leader->partition;
  const auto loaded = is_held ? std::nullopt : load_partition(stored, stored.start_offset);
  const std::optional<SharePartition>& partition = is_held ? leader->partition : loaded;
  const std::int64_t start = partition ? partition->start_offset() : -1;
  json.field("start_offset", start);
  json.field("end_offset", partition ? start + partition->in_flight_records() : -1);
  json.field("in_flight", partition ? partition->acquired_records() : 0);
}

void report_counts(sdk::JsonWriter& json, const RecordCounts& counts) {
  json.field("accepted", counts.accepted).field("released", counts.released);
  json.field("rejected", counts.rejected).field("renewals", counts.renewals);
  json.field("lock_timeouts", counts.lock_timeouts).field("redeliveries", counts.redeliveries);
  json.field("dead_letters", counts.dead_letters);
}

}  // namespace

void Shard::report(std::string_view id, sdk::BytesSink& out) const {
  const Group& group = existing(id);
  const Deliveries& deliveries = state_.delivery();
  const GroupDelivery& delivery = deliveries.of(id);
  const StoredStates::Partitions& partitions = state_.stored().of(id);
  sdk::Report report(group.members().size(), group.epoch, group.assignment_epoch);
  sdk::JsonWriter& json = report.json();
  json.field("share_partition_count", partitions.size()).key("share_partitions").begin_array();
  for (const auto& [at, stored] : partitions | std::views::take(max_reported_partitions)) {
    const auto topic = shard_.metadata().by_id(sdk::Uuid{at.topic_id.bytes});
    json.begin_object().key("topic");
    topic ? json.value(topic->name()) : json.value(at.topic_id.to_string());
    json.field("partition", at.partition);
    report_window(json, delivery.find_leader(at), stored);
    report_counts(json, deliveries.counters().read(id, at));
    json.end_object();
  }
  json.end_array();
  if (const auto topic = settings_.dead_letter_topic(id);
      settings_.has_dead_letters() && !topic.empty()) {
    json.field("dead_letter_topic", topic);
  }
  previews.measurements.write(id, json);
  report.write(out);
}

}  // namespace muster::share
