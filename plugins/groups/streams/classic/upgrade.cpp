#include "classic/upgrade.hpp"

#include <common/claims.hpp>
#include <common/classic_records.hpp>
#include <common/replayed.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "classic/translation.hpp"

namespace muster::streams {
namespace {

// The conversion of one group, member by member. A returned text says why it is impossible.
class Conversion {
 public:
  Conversion(const Context& context, Group& group, const ConfiguredTopology& configured,
             const groups::ExportedGroup& exported)
      : context_(context), group_(group), configured_(configured), exported_(exported) {}

  std::optional<std::string> run() {
    for (const auto& member : exported_.value.members) {
      if (const auto why = add(member)) {
        return sdk::text("member ", member.member_id, " cannot be converted: ", *why, '.');
      }
    }
    hand_out();
    return std::nullopt;
  }

 private:
  std::optional<std::string> add(const protocol::GroupMetadataValue::MemberMetadata& member) {
    auto subscribed = read_subscribed(exported_.classic_of(member.member_id), group_);
    if (!subscribed) return subscribed.error();
    auto assigned = read_assigned(member.assignment, group_);
    if (!assigned) return assigned.error();
    for (const Tasks* tasks : {&assigned->active, &assigned->standby, &subscribed->owned}) {
      if (auto why = check_exist(*tasks)) return why;
    }
    for (const TaskId& task : assigned->active) {
      if (assigned_.insert(task).second) continue;
      return sdk::text("its task ", task.subtopology, '_', task.partition,
                       " is also assigned to another member");
    }
    MemberMetadata& metadata = subscribed->metadata;
    metadata.instance_id = groups::owned(member.group_instance_id);
    metadata.client_id = member.client_id;
    metadata.client_host = member.client_host;
    metadata.rebalance_timeout_ms = member.rebalance_timeout;
    metadata.joined_ms = exported_.joined_ms(member.member_id, context_.now_ms());
    group_.put_metadata(member.member_id, std::move(metadata));
    group_.put_offsets(
        member.member_id,
        {std::move(subscribed->offsets), {}, context_.monotonic_ms(), Reports::offsets});
    claimants_.push_back(
        {std::move(assigned->active), std::move(subscribed->owned), subscribed->owned_generation});
    standbys_.push_back(std::move(assigned->standby));
    return std::nullopt;
  }

  // A topology that is not ready has no tasks, so it suits only a group that has none yet.
  [[nodiscard]] std::optional<std::string> check_exist(const Tasks& tasks) const {
    for (const TaskId& task : tasks) {
      if (configured_.problem) {
        return sdk::text("it has tasks, but the topology is not ready (",
                         configured_.problem->detail, ')');
      }
      const ConfiguredSubtopology* of = configured_.find(task.subtopology);
      if (of != nullptr && task.partition >= 0 && task.partition < of->number_of_tasks) continue;
      return sdk::text("it has task ", task.subtopology, '_', task.partition,
                       ", which the topology lacks");
    }
    return std::nullopt;
  }

  void hand_out() {
    const std::int32_t generation = exported_.value.generation;
    // Until its SyncGroup returns, a member commits with the generation before.
    const std::int32_t held_since = std::max(generation, 1) - 1;
    std::vector<TasksByRole> held(claimants_.size());
    std::set<std::pair<std::string_view, TaskId>> in_process;
    for (const auto& [task, holder] : groups::holders_of(claimants_, generation)) {
      held[holder].active.push_back(task);
      in_process.emplace(process_of(holder), task);
    }
    for (std::size_t i = 0; i < held.size(); ++i) {
      for (const TaskId& task : standbys_[i]) {
        if (in_process.emplace(process_of(i), task).second) held[i].standby.push_back(task);
      }
      CurrentAssignment current;
      current.epoch = current.previous_epoch = generation;
      for (const TaskId& task : held[i].active)
        current.assigned.active.push_back({task, held_since});
      current.assigned.standby = held[i].standby;
      group_.put_current(id_of(i), std::move(current));
      group_.put_target(id_of(i), std::move(held[i]));
    }
    // The topology is not validated yet, so the converting heartbeat always starts the next epoch.
    group_.metadata.epoch = group_.assignment_epoch = std::max(generation, 1);
  }

  [[nodiscard]] std::string_view id_of(std::size_t member) const {
    return exported_.value.members[member].member_id;
  }
  [[nodiscard]] std::string_view process_of(std::size_t member) const {
    return group_.find_member(id_of(member))->metadata->process_id;
  }

  const Context& context_;
  Group& group_;
  const ConfiguredTopology& configured_;
  const groups::ExportedGroup& exported_;
  // Both are in the order of the exported members.
  std::vector<groups::Claimant<TaskId>> claimants_;
  std::vector<Tasks> standbys_;
  std::set<TaskId> assigned_;
};

}  // namespace

std::expected<std::unique_ptr<const Group>, Refusal> upgrade(const Context& context,
                                                             const HeartbeatRequest& joining,
                                                             const sdk::GroupOwner& owner) {
  const std::string_view id = joining.group_id;
  const Settings& settings = context.settings;
  const auto refused = [&](std::string_view why) {
    context.host.warn("group ", id, " cannot be upgraded to a streams group: ", why);
    return std::unexpected(Refusal{
        protocol::Error::group_id_not_found,
        sdk::text("Cannot upgrade classic group ", id, " to a streams group because ", why)});
  };
  if (!settings.upgrade_allowed()) {
    return refused("group.streams.migration.policy does not allow an online upgrade.");
  }
  // The export interrupts a rebalance, so the checks that need no members come first.
  auto group = std::make_unique<Group>(id);
  // check_request() has made sure that a joining member sends its topology.
  group->topology = std::make_shared<const Topology>(to_topology(joining.topology.value()));
  if (auto refusal = check_topology(*group->topology, settings.topology_updates())) {
    return std::unexpected(std::move(*refusal));
  }
  group->index_topology();
  const sdk::Metadata topics = context.metadata();
  const auto configured =
      configure(*group->topology, counts_of(topics), settings.topology_updates());
  if (!configured) return std::unexpected(configured.error());

  const groups::ExportedGroup exported(id, owner);
  if (static_cast<std::int64_t>(exported.value.members.size()) > settings.max_size()) {
    return refused("it has more members than group.streams.max.size.");
  }
  if (const auto why = Conversion(context, *group, *configured, exported).run())
    return refused(*why);
  return group;
}

void write_upgraded(Draft& draft) {
  draft.records.add(groups::classic_tombstone(draft.group_id));
  draft.records.whole_group(draft.group);
  for (const auto& [id, member] : draft.group.members()) draft.put_offsets(id, member.offsets);
  // A joining member reports epoch 0, and must learn the endpoints of the classic members.
  draft.notes.endpoint_epoch = 1;
}

}  // namespace muster::streams
