#include "classic/co_partitioning.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "assignment/target.hpp"
#include "draft.hpp"

namespace muster::consumer {
namespace {

using groups::PairRule;
using groups::Provenance;

// Steering does not change the assignor of a group that has KIP-848 members.
bool replaces_client_assignor(const Context& context, std::string_view group_id) {
  const Group* group = context.state.find(group_id);
  return context.settings.assigns_classic_members(group_id) ||
         (context.assigns_classic_members(group_id) &&
          (group == nullptr || group->has_only_classic_members()));
}

// Whether a KIP-848 member asks for this assignor.
bool is_requested(const Group& group, std::string_view assignor) {
  return std::ranges::any_of(group.server_assignors(), [&](const auto& entry) {
    return groups::short_name(entry.first) == groups::short_name(assignor);
  });
}

// Whether this name, as an option has it, stands for the assignor with any options.
bool stands_for(const Draft& draft, std::string_view name, const Provenance& assignor) {
  const Context& context = draft.context;
  const auto* info =
      context.shard.find_assignor(context.settings.type().kind_of(name), draft.group_id);
  return info != nullptr && sdk::to_view(info->name) == assignor.name;
}

// Beside KIP-848 members, a classic one gets Kafka's default as it would from Kafka.
bool asks_for_range(const Draft& draft, const Provenance& assignor) {
  if (is_requested(draft.group, "range")) return true;
  const bool is_kafka_default =
      assignor.build == 0 && groups::short_name(assignor.name) == "uniform";
  return draft.group.range_members() > 0 &&
         (!is_kafka_default || draft.is_of_copy ||
          replaces_client_assignor(draft.context, draft.group_id));
}

// Whether the group would swap to this assignor, and not just go on with it or return to it.
bool is_new_to_group(const Draft& draft, const Provenance& assignor) {
  if (std::ranges::any_of(draft.next_schedule().fallback.failed, [&](const auto& one) {
        return one.assignor == assignor && !one.splits_pairs;
      })) {
    return false;
  }
  const auto& made_by = draft.made_by();
  if (!made_by || made_by->name != assignor.name) return true;
  // The target of a lone member does not show whether the former version kept pairs together.
  return *made_by != assignor && draft.member_count() > 1;
}

bool may_form_pairs(const Context& context, const Group& group) {
  std::set<std::uint32_t> counts;
  return std::ranges::any_of(group.subscribed_topics().counts(), [&](const auto& entry) {
    const auto topic = context.metadata().by_name(entry.first);
    return topic && topic->partition_count() > 1 && !counts.insert(topic->partition_count()).second;
  });
}

// A partition without an owner splits no pair.
std::string split_pairs_in(const sdk::PartitionAssignment& assignment, std::string_view called) {
  const auto& [view, owners] = assignment;
  using Numbers = std::vector<std::uint32_t>;
  std::vector<Numbers> subscriptions_of(view.topic_count());
  for (std::uint32_t subscription = 0; subscription < view.subscription_count(); ++subscription) {
    for (const std::uint32_t topic : view.subscription(subscription)) {
      subscriptions_of[topic].push_back(subscription);
    }
  }
  // For topics that are alike: the first owner of each number.
  std::map<std::pair<std::uint32_t, Numbers>, Numbers> first_owners;
  std::uint64_t pairs = 0;
  std::uint64_t split = 0;
  for (std::uint32_t topic = 0; topic < view.topic_count(); ++topic) {
    const std::uint32_t first = view.topic_first()[topic];
    const std::uint32_t count = view.topic_first()[topic + 1] - first;
    if (count < 2) continue;
    const auto [alike, is_new] =
        first_owners.try_emplace({count, std::move(subscriptions_of[topic])}, count, MUSTER_NONE);
    if (!is_new) pairs += count;
    for (std::uint32_t number = 0; number < count; ++number) {
      const std::uint32_t owner = owners[first + number];
      std::uint32_t& first_owner = alike->second[number];
      if (first_owner == MUSTER_NONE) first_owner = owner;
      if (owner != MUSTER_NONE && owner != first_owner) ++split;
    }
  }
  if (split == 0) return {};
  return sdk::text("the members may rely on 'range', but ", called, " splits ", split, " of ",
                   pairs,
                   " co-partitioned pairs of partitions; set the group config "
                   "consumer.assignor.co.partitioned=true if the application joins its topics by "
                   "partition, and to false if it does not");
}

}  // namespace

bool follows_range_preference(const Context& context, std::string_view group_id,
                              std::string_view first) {
  const Settings& settings = context.settings;
  if (!replaces_client_assignor(context, group_id)) return false;
  if (groups::short_name(first) != "uniform") return false;
  const auto* loaded = context.shard.find_assignor(settings.type().kind_of(first), group_id);
  // A plugin that a reload is about to add is not loaded yet.
  return loaded == nullptr ? !first.contains('/') : loaded->build == 0;
}

bool is_range(const Provenance& assignor) {
  return assignor.build == 0 && groups::short_name(assignor.name) == "range";
}

bool may_rely_on_range(const Group& group) {
  return group.range_members() > 0 || is_requested(group, "range") ||
         (group.made_by && group.made_by->pairs != PairRule::none);
}

bool may_go_on_splitting(const Context& context, std::string_view group_id, const Group& group) {
  return group.made_by && group.made_by->pairs == PairRule::none && !is_range(*group.made_by) &&
         !context.settings.has_decided_pairs(group_id);
}

std::string split_pairs_warning(const sdk::PartitionAssignment& assignment,
                                std::span<const muster_outlook> outlook) {
  std::string text = split_pairs_in(assignment, "this assignment");
  for (const muster_outlook& run : outlook) {
    if (!text.empty() || run.result.size == 0) continue;
    text = split_pairs_in(sdk::TaskResult(MUSTER_OK, run.result).partitions(),
                          sdk::text("the assignment ", sdk::to_view(run.change)));
  }
  return text;
}

// A rule passes from one target to the next. So a group that runs another assignor without one, as
// after an upgrade from 0.4.0, gets one only with a swap that finds its pairs together.
PairRule Draft::pair_rule(const Provenance& assignor) const {
  const PairRule former = made_by() ? made_by()->pairs : PairRule::none;
  const bool is_asked = asks_for_range(*this, assignor);
  const bool may_be_given = is_range(assignor) || (made_by() && is_range(*made_by()));
  if ((former != PairRule::given && !is_asked && !may_be_given) ||
      context.settings.has_decided_pairs(group_id)) {
    return PairRule::none;
  }
  // The application has made this choice itself.
  if (!is_range(assignor) && is_requested(group, assignor.name) &&
      stands_for(*this, preferred_assignor(context, group_id, group), assignor)) {
    return PairRule::none;
  }
  if (former == PairRule::given) return former;
  const bool wants_range = may_be_given && stands_for(*this, wanted_assignor(),
                                                      is_range(assignor) ? assignor : *made_by());
  if (!is_asked) return wants_range ? PairRule::given : PairRule::none;
  const bool holds =
      former == PairRule::requested || wants_range ||
      (is_new_to_group(*this, assignor) && split_pairs_in_target(context, group_id, group).empty());
  return holds ? PairRule::requested : PairRule::none;
}

bool Draft::guards_pairs(const Provenance& assignor) const {
  return !is_range(assignor) && pair_rule(assignor) != PairRule::none &&
         may_form_pairs(context, group);
}

// The assignor in use is judged by each result alone, so that a dry run of it refuses nothing.
std::string Draft::pair_refusal(const Provenance& assignor, const sdk::TaskResult& result) const {
  if (!guards_pairs(assignor)) return {};
  return split_pairs_warning(result.partitions(), made_by() == assignor
                                                      ? std::span<const muster_outlook>()
                                                      : context.outlook());
}

}  // namespace muster::consumer
