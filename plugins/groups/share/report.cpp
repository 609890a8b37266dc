// What the admin API shows of a share group. [shard]
#include <muster/sdk/report.hpp>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <ranges>
#include <vector>

#include "fetching/leader_changes.hpp"
#include "ordering/ordered_delivery.hpp"
#include "shard.hpp"
#include "upstream/keeper.hpp"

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
  json.field("end_offset", partition ? partition->window_end() : -1);
  json.field("in_flight", partition ? partition->acquired_records() : 0);
}

void report_counts(sdk::JsonWriter& json, const RecordCounts& counts) {
  json.field("accepted", counts.accepted).field("released", counts.released);
  json.field("rejected", counts.rejected).field("renewals", counts.renewals);
  json.field("lock_timeouts", counts.lock_timeouts).field("redeliveries", counts.redeliveries);
  json.field("dead_letters", counts.dead_letters);
  if (counts.given_up == 0) return;
  json.field("given_up", counts.given_up)
      .field("last_given_up_offset", counts.last_given_up_offset);
}

void report_losses(sdk::JsonWriter& json, const GroupFailures* failures) {
  if (failures == nullptr || std::ranges::max(failures->given_up()) == 0) return;
  json.key("given_up").begin_object();
  for (std::size_t cause = 0; cause < loss_names.size(); ++cause)
    json.field(loss_names.at(cause), failures->given_up().at(cause));
  json.end_object();
}

void report_waiting_letters(sdk::JsonWriter& json, const GroupFailures* failures) {
  const WaitingLetters letters = failures == nullptr ? WaitingLetters{} : failures->waiting();
  if (letters.count == 0) return;
  json.key("waiting_dead_letters").begin_object().field("count", letters.count);
  json.field("problem", std::string_view(letters.problem)).end_object();
}

std::string_view stopped_by(const DeliveryContext& context, std::string_view group,
                            const TopicPartition& id, const Leader& leader) {
  if (leader.order && !leader.order->problem().empty()) return "error";
  if (leader.order && awaits_members(context, group)) return "members";
  if (const KeyOrder* order = leader.order.get(); order != nullptr && !order->records().empty() &&
                                                  order->admitted_to() == order->split_to() &&
                                                  order->split_room() <= 0)
    return "cache";
  const WindowRoom room = window_room(context, group, id, *leader.partition);
  if (room.records <= 0) return "window";
  return room.offsets <= 0 ? "span" : "";
}

void report_queue(sdk::JsonWriter& json, const Leader& leader, std::string_view stop) {
  const QueueCounts counts = queue_counts(leader);
  json.key("queue")
      .begin_object()
      .field("delayed", counts.delayed)
      .field("blocked", counts.blocked);
  json.field("deliverable", counts.deliverable)
      .field("longest_key_queue", counts.longest_key_queue);
  json.field("longest_key_offset", leader.order ? leader.order->longest_queue().first_offset : -1);
  json.field("cached_bytes", counts.cached_bytes).field("stopped_by", stop);
  json.field("problem", leader.order ? std::string_view(leader.order->problem()) : "").end_object();
}

// Unreadable partitions come first, so that the report's limit does not hide them.
auto in_report_order(const StoredStates::Partitions& partitions, const GroupDelivery& delivery) {
  std::vector<const StoredStates::Partitions::value_type*> all;
  all.reserve(partitions.size());
  for (const auto& entry : partitions) all.push_back(&entry);
  std::ranges::stable_partition(all, [&](const auto* entry) {
    const KeyOrder* order = delivery.find_order(entry->first);
    return order != nullptr && !order->problem().empty();
  });
  return all;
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
  const auto entries = in_report_order(partitions, delivery);
  for (const auto* entry : entries | std::views::take(max_reported_partitions)) {
    const auto& [at, stored] = *entry;
    const auto topic = shard_.metadata().by_id(sdk::Uuid{at.topic_id.bytes});
    json.begin_object().key("topic");
    topic ? json.value(topic->name()) : json.value(at.topic_id.to_string());
    json.field("partition", at.partition);
    report_window(json, delivery.find_leader(at), stored);
    report_counts(json, deliveries.counters().read(id, at));
    // An ordered partition that nobody reads has dropped its order, and with it any read error.
    if (const Leader* leader = delivery.find_leader(at);
        leader != nullptr && leader->partition && settings_.holds_back(id) &&
        (leader->order || !settings_.is_ordered(id))) {
      report_queue(json, *leader, stopped_by(this->delivery(), id, at, *leader));
    }
    json.end_object();
  }
  json.end_array();
  report_losses(json, deliveries.counters().find_failures(id));
  report_waiting_letters(json, deliveries.counters().find_failures(id));
  if (settings_.is_ordered(id)) json.field("ordering", std::string_view("key"));
  if (const Backoff::Mode mode = settings_.backoff(id).mode; mode != Backoff::Mode::off) {
    json.field("release_backoff",
               std::string_view(mode == Backoff::Mode::fixed ? "fixed" : "exponential"));
  }
  if (const auto topic = settings_.dead_letter_topic(id);
      settings_.has_dead_letters() && !topic.empty()) {
    json.field("dead_letter_topic", topic);
  }
  if (const std::string problem = copy_problem(context(), id); !problem.empty()) {
    json.field("upstream_problem", std::string_view(problem));
  }
  previews.measurements.write(id, json);
  report.write(out);
}

}  // namespace muster::share
