// The options of a requested run, and what a shard remembers of them. See assignor_requests.hpp.
#include <common/assignor_requests.hpp>

#include <muster/abi/measured_run.h>
#include <base/ascii.hpp>
#include <common/scheduler.hpp>

#include <cstdint>
#include <ranges>
#include <string_view>
#include <vector>

namespace muster::groups {

MemberTags DryRunOptions::tags(const GroupSettings& settings, std::string_view group) const {
  if (!member_tags) return MemberTags(settings.member_tags(group));
  std::vector<muster_str> entries;
  for (const auto entry : std::views::split(base::trim(*member_tags), ',')) {
    entries.push_back(sdk::to_str(base::trim(std::string_view(entry.begin(), entry.end()))));
  }
  return MemberTags(sdk::Strings(entries.data(), entries.size()));
}

Drained DryRunOptions::drained(const DraftCore& draft) const {
  if (without.empty()) return find_drained(draft.steering(), draft);
  Steering steering = draft.steering();
  steering.drains.push_back({without, {}, INT64_MAX, true});
  return find_drained(steering, draft);
}

void DryRunOptions::write(muster_run_settings run, sdk::InputSink& out) const {
  std::vector<muster_str> names;
  std::vector<muster_str> values;
  for (const auto& [name, value] : of_assignor) {
    names.push_back(sdk::to_str(name));
    values.push_back(sdk::to_str(value));
  }
  std::vector<muster_holding> holdings;
  if (former) {
    holdings.reserve(former->size() + 1);  // The pointer of an empty list must not be null.
    for (const auto& [member, source, number, is_standby] : *former)
      holdings.push_back({sdk::to_str(member), sdk::to_str(source), number, is_standby ? 1U : 0U});
    run.former = holdings.data();
    run.former_count = static_cast<std::uint32_t>(holdings.size());
  }
  if (counts_only) {
    run.purpose = MUSTER_RUN_DRY;
    run.keeps_owners = keeps_owners;
  }
  run.purpose |= measuring;
  run.option_count = static_cast<std::uint32_t>(names.size());
  run.option_names = names.data();
  run.option_values = values.data();
  out.run_settings(run);
}

const DryRunOptions& PreviewMemory::options_of(const OffloadKey& key) const {
  static const DryRunOptions none;
  const bool is_requested = key.offload == Offload::preview || key.offload == Offload::rebalance;
  const auto found = is_requested ? dry_runs.find(key.id) : dry_runs.end();
  return found == dry_runs.end() ? none : found->second;
}

const DryRunOptions& PreviewMemory::options_to_start(const OffloadKey& key,
                                                     const Schedule& schedule) {
  const auto found = restorations.find(key.group);
  if (found == restorations.end() || key.offload == Offload::preview ||
      key.offload == Offload::shadow) {
    return options_of(key);
  }
  if (key.offload == Offload::assign && schedule.assignment.trigger.cause == Cause::warmup)
    return found->second;
  restorations.erase(found);
  return options_of(key);
}

}  // namespace muster::groups
