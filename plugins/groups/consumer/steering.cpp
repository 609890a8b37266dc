// Steering of consumer groups, and of classic groups, which become consumer groups meanwhile.
// [shard]
#include <common/classic_records.hpp>
#include <common/group_lookup.hpp>

#include <memory>
#include <optional>

#include "classic/embedded_protocol.hpp"
#include "classic/server_assignment.hpp"
#include "classic/upgrade.hpp"
#include "membership/leave.hpp"
#include "shard.hpp"

namespace muster::consumer {
namespace {

// Returns null unless the request needs a classic group converted.
std::expected<std::unique_ptr<Upgraded>, Refusal> take_over(const Context& context,
                                                            const groups::SteerRequest& message) {
  using protocol::Error;
  using protocol::SteerAction;
  const auto action = static_cast<SteerAction>(message.action);
  const std::string_view id = message.group_id;
  if (action != SteerAction::pause && action != SteerAction::drain &&
      action != SteerAction::reset) {
    return nullptr;
  }
  const auto owner = context.shard.find_group(id);
  const auto listed = groups::listed_by(owner, id);
  if (!listed || listed->type != "classic") return nullptr;
  const bool is_rebalancing = listed->state != "Stable" && listed->state != "Empty";
  auto upgraded = upgrade_for_server_assignment(context, id, nullptr);
  // A conversion that has succeeded spares a second export.
  const auto drains_nobody = [&] {
    if (action != SteerAction::drain || message.member.empty()) return false;
    groups::Steering::Drain drain;
    drain.pattern = message.member;
    const groups::DrainPattern pattern(drain);
    if (upgraded) {
      return std::ranges::none_of((*upgraded)->group.members(), [&](const auto& entry) {
        return pattern.matches({entry.first, groups::names_of(entry.second.metadata)});
      });
    }
    const groups::ExportedGroup exported(id, *owner);
    return std::ranges::none_of(exported.value.members, [&](const auto& one) {
      const pools::MemberNames names{one.group_instance_id.value_or(""), one.client_id,
                                     one.client_host};
      return pattern.matches({one.member_id, names});
    });
  };
  if (drains_nobody()) {
    return std::unexpected(
        Refusal{Error::unknown_member_id, sdk::text("No member matches '", message.member, "'.")});
  }
  const auto refused = [](const auto&... why) {
    return std::unexpected(
        Refusal{Error::unsupported_assignor,
                sdk::text("The group must keep its client-side assignor: ", why...)});
  };
  if (!upgraded) return refused(upgraded.error());
  Group& group = (*upgraded)->group;
  for (const auto& [member_id, member] : group.members()) {
    const std::string& assignor = member.metadata.classic->first_protocol().name;
    // Only a finished assignment shows whether a custom assignor needs user data.
    if (is_stock_assignor(assignor) ||
        (!is_rebalancing && context.settings.assigns_classic_members(id)))
      continue;
    return refused("'", assignor, "' is a custom one. Set the group config ",
                   "consumer.assignor.name if a server-side assignor can replace it.");
  }
  group.epoch = group.assignment_epoch = std::max(group.epoch, 1);
  // The server's assignor finishes the rebalance.
  if (is_rebalancing) ++group.epoch;
  return std::move(*upgraded);
}

}  // namespace

void Shard::steer(const sdk::Request& request, sdk::Decision& decision) const {
  const Context context = this->context();
  std::unique_ptr<Upgraded> upgraded;
  std::optional<Draft> draft;
  const auto adopt = [&](const groups::SteerRequest& message) -> std::expected<Draft*, Refusal> {
    auto converted = take_over(context, message);
    if (!converted) return std::unexpected(std::move(converted.error()));
    upgraded = std::move(*converted);
    if (!upgraded) return nullptr;
    draft.emplace(context, message.group_id, upgraded->group);
    draft->records.add(groups::classic_tombstone(draft->group_id));
    draft->records.whole_group(draft->group);
    // Otherwise the server's assignor would replace the clients' assignment.
    draft->start_timer(Timer::adopt, {}, 0);
    return &*draft;
  };
  decide_steering(request, decision, adopt);
}

groups::SubscriptionKey Draft::subscription_of(std::string_view member) const {
  const MemberMetadata& metadata = group.find_member(member)->metadata;
  return {metadata.topic_names.get(), metadata.regex()};
}

std::vector<std::string_view> Draft::topics_of(std::string_view member) const {
  const MemberMetadata& metadata = group.find_member(member)->metadata;
  std::vector<std::string_view> topics(metadata.names().begin(), metadata.names().end());
  if (const ResolvedRegex* resolved = group.resolved(metadata.regex())) {
    topics.insert(topics.end(), resolved->topics.begin(), resolved->topics.end());
  }
  std::erase_if(topics, [&](std::string_view name) { return !context.metadata().by_name(name); });
  return topics;
}

std::vector<groups::NamedPartition> Draft::held_by(std::string_view member) const {
  return groups::name_partitions(context.metadata(), group.find_member(member)->current.held());
}

void Draft::remove_member(std::string_view member) { remove_members(*this, {member}); }

void Draft::on_steered() {
  if (awaits_downgrade(context, group_id, group)) start_timer(Timer::convert, {}, 0);
}

bool Draft::would_be_classic() const {
  return group.classic_members() == group.members().size() &&
         (group.members().empty() || !context.settings.assigns_classic_members(group_id));
}

}  // namespace muster::consumer
