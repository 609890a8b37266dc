// Which assignor runs for a group: the wanted one, or a fallback while that fails. [shard]
#pragma once

#include <common/draft_core.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::groups {

// The candidates are the wanted assignor, the entries that follow it in the configured list, those
// that precede it, and the type's built-in default. The group uses the first one that is loaded and
// has not failed for this group. A result that splits the pairs of a PairRule counts as a failure,
// and makes `range` the first fallback. Valid for one callback.
class AssignorChoice {
 public:
  struct Candidate {
    std::string_view name;  // as configured
    Provenance identity;
    bool is_loaded = false;
    std::uint32_t flags = 0;  // MUSTER_ASSIGNOR_...
  };

  // Resets `state` if the wanted assignor is no longer the one that it describes.
  AssignorChoice(const CallbackContext& context, const GroupSettings& settings,
                 const DraftCore& draft, FallbackState& state);

  [[nodiscard]] bool has_changed() const { return has_changed_; }
  [[nodiscard]] const Candidate& wanted() const { return candidates_.front(); }
  // Null if every candidate has failed.
  [[nodiscard]] const Candidate* usable() const;
  // The muster_run_settings.keeps_owners of a run. It is 0 unless the wanted assignor has failed.
  [[nodiscard]] std::uint32_t keeps_owners() const;
  // What keeps_owners() would be after a fault of the wanted assignor.
  [[nodiscard]] std::uint32_t keeps_owners_on_failure() const;
  // Whether the wanted assignor splits pairs. It is not tried again until the rule ends.
  [[nodiscard]] bool is_refused() const;
  // Empty unless the candidate has failed.
  [[nodiscard]] std::string_view fault_of(const Candidate& candidate) const;

  void succeeded(const Provenance& assignor);
  void failed(const Provenance& assignor, std::string_view fault, bool splits_pairs = false);
  // Gives the fallbacks another chance if every candidate has failed.
  void retry_fallbacks();

 private:
  void add(std::string_view name);
  void add_fallbacks();

  const CallbackContext& context_;
  const GroupSettings& settings_;
  const DraftCore& draft_;
  std::string_view group_;
  FallbackState& state_;
  std::string missing_;  // the name of the wanted assignor, if misses_assignor() holds
  std::vector<Candidate> candidates_;  // includes the fallbacks only after a failure
  bool has_changed_ = false;
};

// Whether this host lacks the assignor that made the group's target, and the group freezes instead
// of taking the default.
bool misses_assignor(const CallbackContext& context, const GroupSettings& settings,
                     std::string_view group, const std::optional<Provenance>& made_by,
                     const FallbackState& state);

// The labels of the muster_assignor_* metrics.
std::string assignor_labels(const GroupType& type, std::string_view assignor);

}  // namespace muster::groups
