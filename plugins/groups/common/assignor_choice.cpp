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

}  // namespace

std::string assignor_labels(const GroupType& type, std::string_view assignor) {
  return sdk::text("type=", type.name, ',', sdk::label("assignor", assignor));
}

AssignorChoice::AssignorChoice(const CallbackContext& context, const GroupSettings& settings,
                               const DraftCore& draft, FallbackState& state)
    : context_(context), settings_(settings), group_(draft.group_id), state_(state) {
  if (misses(draft.made_by())) missing_ = draft.made_by()->name;
  add(missing_.empty() ? draft.wanted_assignor() : missing_);
  if (!context.shard.describes_assignors()) return;
  has_changed_ = state_.wanted != wanted().identity;
  if (has_changed_) state_ = {wanted().identity, {}};
  if (!state_.failed.empty()) {
    add_fallbacks();
  } else if (!wanted().is_loaded) {
    failed(state_.wanted, "it is not loaded");
  }
}

// A host hides a config that names an assignor which it lacks, as after a failover. With `freeze`,
// the default must not take that one's place.
bool AssignorChoice::misses(const std::optional<Provenance>& made_by) const {
  if (!made_by || made_by->build == 0 ||
      settings_.keeps_owners_on_failure(group_) != MUSTER_KEEP_ONLY_OWNERS) {
    return false;
  }
  // A streams group's config has the default assignor as its own default.
  const std::string_view configured = settings_.configured_assignor(group_);
  return (configured.empty() || configured == settings_.assignors().front()) &&
         context_.shard.find_assignor(settings_.type().kind_of(made_by->name), group_) == nullptr;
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
  if (candidates_.size() > 1) return;
  for (const std::string_view name : settings_.assignors()) add(name);
  const std::span listed = std::span(candidates_).subspan(1);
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
  return fault_of(wanted()).empty() ? 0 : settings_.keeps_owners_on_failure(group_);
}

void AssignorChoice::succeeded(const Provenance& assignor) {
  if (assignor != state_.wanted) return;
  if (!fault_of(wanted()).empty()) {
    context_.host.info("assignor recovered group=", group_, " assignor=", assignor.name);
  }
  state_ = {assignor, {}};
}

void AssignorChoice::failed(const Provenance& assignor, std::string_view fault) {
  add_fallbacks();
  std::erase_if(state_.failed, [&](const FailedAssignor& one) {
    return std::ranges::count(candidates_, one.assignor, &Candidate::identity) == 0;
  });
  const bool is_new =
      std::erase_if(state_.failed, [&](const auto& one) { return one.assignor == assignor; }) == 0;
  state_.failed.push_back({assignor, std::string(fault)});
  if (assignor == state_.wanted && wanted().is_loaded) {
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
