// The group's target assignment. [shard]
#include "membership/target.hpp"

#include <algorithm>
#include <common/run_lost.hpp>
#include <vector>

namespace muster::share {
namespace {

// The view's partitions by their numbers.
class NumberedPartitions {
 public:
  explicit NumberedPartitions(const sdk::ShareView& view) : first_(view.topic_first()) {
    for (std::uint32_t topic = 0; topic < view.topic_count(); ++topic) {
      ids_.push_back(groups::TopicId::of(view.topic_id(topic)));
    }
  }
  // `numbers` ascending; topics are in id order, so the result is in order too.
  [[nodiscard]] groups::Partitions of(std::span<const std::uint32_t> numbers) const {
    groups::Partitions out;
    out.reserve(numbers.size());
    auto after = first_.begin();
    for (const std::uint32_t number : numbers) {
      after = std::upper_bound(after, first_.end(), number);
      const auto topic = static_cast<std::size_t>(after - first_.begin()) - 1;
      out.push_back({ids_[topic], static_cast<std::int32_t>(number - first_[topic])});
      --after;
    }
    return out;
  }

 private:
  sdk::ShareView::Indexes first_;
  std::vector<groups::TopicId> ids_;
};

}  // namespace

bool ask_for_assignment(Draft& draft) {
  if (draft.group.assignment_epoch >= draft.epoch() ||
      !groups::assignment_interval_has_passed(draft))
    return false;
  const bool is_running =
      draft.notes.asked_epoch != 0 &&
      !groups::run_is_lost(draft.notes.asked_at_ms, draft.context.monotonic_ms());
  if (is_running) {
    // Its result starts the next interval. Only a group without one wants another right after it.
    const bool at_once = draft.context.settings.assignment_interval_ms(draft.group_id) == 0;
    if (!at_once || draft.notes.asked_epoch >= draft.epoch()) return false;
  }
  draft.notes.asked_epoch = draft.epoch();
  draft.notes.asked_at_ms = draft.context.monotonic_ms();
  draft.ask_assignor();
  return true;
}

bool is_of_former_group(const Group& group, std::int32_t epoch,
                        const sdk::ShareAssignment& result) {
  if (epoch < group.epoch) return false;
  for (std::uint32_t member = 0; member < result.input().member_count(); ++member) {
    if (group.find_member(result.input().member_ids()[member]) == nullptr) return true;
  }
  return false;
}

NewTargets apply_assignment(Draft& draft, std::int32_t epoch, const sdk::ShareAssignment& result) {
  const Group& group = draft.group;
  const NumberedPartitions partitions(result.input());
  NewTargets changed;
  for (std::uint32_t member = 0; member < result.input().member_count(); ++member) {
    const std::string_view id = result.input().member_ids()[member];
    if (group.find_member(id) == nullptr) continue;
    groups::Partitions target = partitions.of(result.of(member));
    const auto before = group.targets().find(id);
    if (before != group.targets().end() && before->second == target) continue;
    draft.records.target(id, target);
    changed.emplace(id, std::move(target));
  }
  draft.records.target_metadata(epoch, draft.context.now_ms());
  return changed;
}

}  // namespace muster::share
