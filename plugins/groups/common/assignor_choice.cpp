#include <common/assignor_choice.hpp>

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace muster::groups {
namespace {

constexpr std::int64_t first_probe_pause_ms = 1'000;
constexpr std::int64_t max_probe_pause_ms = 30'000;

// A streams group's config has the default assignor as its own default.
bool names_own_assignor(const GroupSettings& settings, std::string_view group) {
  const std::string_view configured = settings.configured_assignor(group);
  return !configured.empty() && configured != settings.assignors().front();
}

}  // namespace

std::string assignor_labels(const GroupType& type, std::string_view assignor) {
  return sdk::text("type=", type.name, ',', sdk::label("assignor", assignor));
}

// A host hides a config that names an assignor which it lacks, as after a failover. With `freeze`,
// the default must not take that one's place. A reload that replaces the host's default is the
// operator's decision, so only an explicit `freeze` outlasts it.
bool misses_assignor(const CallbackContext& context, const GroupSettings& settings,
                     std::string_view group, const std::optional<Provenance>& made_by,
                     const FallbackState& state) {
  if (!made_by || made_by->build == 0) return false;
  const bool freezes_by_default = made_by->leaves_unassigned && !state.follows_host;
  return settings.keeps_owners_on_failure(group, freezes_by_default) == MUSTER_KEEP_ONLY_OWNERS &&
         !names_own_assignor(settings, group) &&
         context.shard.find_assignor(settings.type().kind_of(made_by->name), group) == nullptr;
}

AssignorChoice::AssignorChoice(const CallbackContext& context, const GroupSettings& settings,
                               const DraftCore& draft, FallbackState& state)
    : context_(context), settings_(settings), draft_(draft), group_(draft.group_id), state_(state) {
  const auto& made_by = draft.made_by();
  if (misses_assignor(context, settings, group_, made_by, state)) {
    missing_ = made_by->name;
    add(missing_);
    candidates_.front().identity.leaves_unassigned = made_by->leaves_unassigned;
  } else {
    add(draft.wanted_assignor());
  }
  if (!context.shard.describes_assignors()) return;
  has_changed_ = state_.wanted != wanted().identity;
  if (has_changed_) state_ = {wanted().identity, {}};
  state_.follows_host = wanted().is_loaded && !names_own_assignor(settings, group_);
  if (std::ranges::any_of(state_.failed, [&](const FailedAssignor& one) {
        return one.splits_pairs && !draft.guards_pairs(one.assignor);
      })) {
    std::erase_if(state_.failed, [](const FailedAssignor& one) { return one.splits_pairs; });
  }
  if (!state_.failed.empty()) {
    add_fallbacks();
  } else if (!wanted().is_loaded) {
    failed(state_.wanted, "it is not loaded");
  }
}

void AssignorChoice::add(std::string_view name) {
  if (const auto* info = context_.shard.find_assignor(settings_.type().kind_of(name), group_)) {
    candidates_.push_back({name, to_provenance(*info), true, info->flags});
  } else {
    // This build number makes the identity change when the assignor is loaded.
    candidates_.push_back({name, {std::string(name), {}, UINT64_MAX, {}}});
  }
}

void AssignorChoice::add_fallbacks() {
  candidates_.resize(1);
  if (state_.has_split_pairs()) add(range_assignor);
  // An operator's rebalance runs this one.
  if (!missing_.empty()) add(draft_.wanted_assignor());
  const std::size_t first_listed = candidates_.size();
  for (const std::string_view name : settings_.assignors()) add(name);
  const std::span listed = std::span(candidates_).subspan(first_listed);
  std::ranges::rotate(listed, std::ranges::find(listed, state_.wanted, &Candidate::identity));
  add(settings_.type().last_resort);
}

std::string_view AssignorChoice::fault_of(const Candidate& candidate) const {
  const auto found =
      std::ranges::find(state_.failed, candidate.identity, &FailedAssignor::assignor);
  return found == state_.failed.end() ? std::string_view() : found->fault;
}

const AssignorChoice::Candidate* AssignorChoice::usable() const {
  for (const Candidate& candidate : candidates_) {
    if (candidate.is_loaded && fault_of(candidate).empty()) return &candidate;
  }
  return nullptr;
}

std::uint32_t AssignorChoice::keeps_owners() const {
  if (fault_of(wanted()).empty()) return 0;
  if (!is_refused()) return keeps_owners_on_failure();
  // An assignor that the group has never taken has no placement to protect.
  const auto& made_by = draft_.made_by();
  return settings_.keeps_owners_on_failure(group_, made_by && made_by->leaves_unassigned);
}

std::uint32_t AssignorChoice::keeps_owners_on_failure() const {
  const auto leaves_unassigned = [](const FailedAssignor& one) {
    return one.assignor.leaves_unassigned;
  };
  return settings_.keeps_owners_on_failure(
      group_,
      wanted().identity.leaves_unassigned || std::ranges::any_of(state_.failed, leaves_unassigned));
}

bool AssignorChoice::is_refused() const {
  return std::ranges::any_of(state_.failed, [&](const FailedAssignor& one) {
    return one.splits_pairs && one.assignor == state_.wanted;
  });
}

void AssignorChoice::succeeded(const Provenance& assignor) {
  if (assignor != state_.wanted) return;
  if (!fault_of(wanted()).empty()) {
    context_.host.info("assignor recovered group=", group_, " assignor=", assignor.name);
  }
  state_ = {.wanted = assignor, .failed = {}, .follows_host = state_.follows_host};
}

void AssignorChoice::failed(const Provenance& assignor, std::string_view fault, bool splits_pairs) {
  add_fallbacks();
  std::erase_if(state_.failed, [&](const FailedAssignor& one) {
    return std::ranges::count(candidates_, one.assignor, &Candidate::identity) == 0;
  });
  const bool is_new =
      std::erase_if(state_.failed, [&](const auto& one) { return one.assignor == assignor; }) == 0;
  state_.failed.push_back({assignor, std::string(fault), splits_pairs});
  add_fallbacks();
  // A probe could succeed by chance, and the group would go back and forth between two assignors.
  if (is_refused()) {
    state_.probe_at_ms = 0;
  } else if (assignor == state_.wanted && wanted().is_loaded) {
    state_.probe_pause_ms =
        std::clamp(2 * state_.probe_pause_ms, first_probe_pause_ms, max_probe_pause_ms);
    state_.probe_at_ms = context_.monotonic_ms() + state_.probe_pause_ms;
  }
  const Candidate* fallback = usable();
  if (!is_new || fallback == nullptr || fallback == &wanted()) return;
  const std::uint32_t keeps = keeps_owners();
  context_.host.warn("using a fallback assignor group=", group_, " assignor=", assignor.name,
                     " fallback=", fallback->identity.name,
                     keeps == 0 ? "" : sdk::text(" on_failure=", on_failure_value(keeps)), ": ",
                     fault);
  // The host keeps a dropped series while its assignor is loaded. All others share one that stays.
  const bool is_missing = assignor == state_.wanted && !wanted().is_loaded;
  const sdk::Metric fallbacks = context_.host.counter(
      "muster_assignor_fallbacks_total", "Times a group left this assignor for a fallback",
      assignor_labels(settings_.type(), is_missing ? "(not loaded)" : assignor.name));
  if (is_missing) return fallbacks.add(1);
  sdk::OwnedMetric(fallbacks).add(1);
}

void AssignorChoice::retry_fallbacks() {
  if (usable() != nullptr) return;
  std::erase_if(state_.failed, [&](const auto& one) { return one.assignor != state_.wanted; });
}

}  // namespace muster::groups
