// What the admin API shows of a consumer group. [shard]
#include <common/blockers.hpp>
#include <muster/protocol/types.hpp>

#include <algorithm>
#include <map>
#include <string>

#include "classic/co_partitioning.hpp"
#include "classic/sparing.hpp"
#include "shard.hpp"

namespace muster::consumer {
namespace {

// Names partitions by their topic, or by its id once it is deleted.
class PartitionNames {
 public:
  explicit PartitionNames(const sdk::ShardHost& shard) : shard_(shard) {}

  groups::Placement operator()(const TopicPartition& at) {
    const auto [entry, is_new] = names_.try_emplace(at.topic);
    if (is_new) {
      const auto topic = shard_.metadata().by_id(at.topic.as<sdk::Uuid>());
      entry->second =
          topic ? std::string(topic->name()) : at.topic.as<protocol::Uuid>().to_string();
    }
    return {{entry->second, at.partition}};
  }

 private:
  const sdk::ShardHost& shard_;
  std::map<TopicId, std::string> names_;
};

// How many members ask for each assignor.
void report_assignor_requests(const Group& group, bool range_counts, sdk::JsonWriter& json) {
  std::map<std::string, std::int32_t> requests;
  for (const auto& [name, members] : group.server_assignors()) requests.emplace(name, members);
  if (range_counts) requests["range"] += group.range_members();
  if (requests.empty()) return;
  json.key("assignor_requests").begin_object();
  for (const auto& [name, members] : requests) json.field(name, members);
  json.end_object();
}

}  // namespace

void Shard::report(std::string_view id, sdk::BytesSink& out) const {
  const Group& group = existing(id);
  PartitionNames named(shard_);
  const auto fill = [&](const Member& member, const Partitions& whole, groups::Unreconciled& to) {
    Partitions room;
    const Partitions& target = context().steered(id, whole, room);
    const CurrentAssignment& current = member.current;
    to.client_id = member.metadata.client_id;
    to.is_revoking = current.state == MemberState::unrevoked_partitions;
    for (const AssignedPartition& one : current.pending_revocation) {
      to.surplus.push_back(named(one.place()));
    }
    for (const AssignedPartition& one : current.assigned) {
      if (!std::ranges::binary_search(target, one.place()))
        to.surplus.push_back(named(one.place()));
    }
    for (const TopicPartition& at : target) {
      if (!contains(current.assigned, at)) to.missing.push_back(named(at));
    }
    if (to.is_behind && to.is_classic && duty_of(context(), id, group, to.id) == Duty::wait)
      to.is_behind = false;
  };
  sdk::Report report(group.members().size(), group.epoch, group.assignment_epoch);
  groups::report_blockers(report, shard_, id, groups::find_unreconciled(group, fill));
  previews.measurements.write(id, report.json());
  report_assignor_requests(
      group,
      group.range_members() > 0 &&
          follows_range_preference(context(), id, context().settings.assignors().front()),
      report.json());
  report.write(out);
}

}  // namespace muster::consumer
