// Decides when a group's assignor runs and what becomes of the result. [shard]
#pragma once

#include <common/draft_core.hpp>

namespace muster::groups {

class Scheduler {
 public:
  explicit Scheduler(DraftCore& draft)
      : draft_(draft),
        context_(draft.context_),
        settings_(draft.settings_),
        state_(draft.next),
        schedule_(draft.next.schedule) {}

  // Whether the group epoch is ahead of the target and the assignment interval has passed.
  [[nodiscard]] bool is_due() const;
  // Starts an assignment if one is due. Returns whether this call started it.
  bool request();
  void on_assignment(const sdk::Task& task, const sdk::TaskResult& result);

 private:
  DraftCore& draft_;
  const CallbackContext& context_;
  const GroupSettings& settings_;
  AssignmentState& state_;
  Schedule& schedule_;
};

}  // namespace muster::groups
