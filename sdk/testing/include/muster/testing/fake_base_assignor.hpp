// What a rig runs when the assignor under test calls a base assignor, whatever name it gives. It is
// not a stock assignor and does not rebalance, so the current assignment decides what it returns:
//   - A selected partition or task stays with its members that are selected and can have it.
//   - Any other goes to the selected member that can have it and has the fewest.
//   - Standbys go to the first selected members on other processes.
// `muster assign` and `muster plugin check` run the real assignors. Tests only; one thread.
#pragma once

#include <muster/abi/base_assignor.h>
#include <muster/abi/share_assignor.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include <muster/sdk/base_assignor.hpp>
#include <muster/sdk/types.hpp>

namespace muster::testing {

class FakeBaseAssignor {
 public:
  FakeBaseAssignor() = default;
  FakeBaseAssignor(const FakeBaseAssignor&) = delete;
  FakeBaseAssignor& operator=(const FakeBaseAssignor&) = delete;

  std::vector<std::string> called;  // the name in each call so far
  std::string failure;              // Unless it is empty, each call fails with this message.

  const muster_base_assignor_v1* table() const { return &table_; }

  // The rig sets the view for the time of each run.
  void set_view(const muster_partition_assignor_view& view) { views_ = {&view, nullptr, nullptr}; }
  void set_view(const muster_share_assignor_view& view) { views_ = {view.group, &view, nullptr}; }
  void set_view(const muster_task_assignor_view& view) { views_ = {nullptr, nullptr, &view}; }
  void clear_view() { views_ = {}; }

 private:
  struct Views {
    const muster_partition_assignor_view* group = nullptr;
    const muster_share_assignor_view* shares = nullptr;
    const muster_task_assignor_view* tasks = nullptr;
  };
  // Whether a member can have a partition or task.
  using CanHave = std::function<bool(std::uint32_t member, std::uint32_t unit)>;

  static bool selects(const muster_selection* selection, std::uint32_t member, std::uint32_t unit) {
    const auto has = [](muster_bytes mask, std::uint32_t index) {
      return mask.data == nullptr || (index < mask.size && mask.data[index] != 0);
    };
    return selection == nullptr || (has(selection->members, member) && has(selection->units, unit));
  }

  // `members` has the current members of each unit, and gets the new ones.
  static void place(sdk::MembersByUnit& members, std::uint32_t count, const CanHave& can_have) {
    std::vector<std::uint32_t> load(count);
    for (std::uint32_t unit = 0; unit < members.size(); ++unit) {
      std::erase_if(members[unit], [&](std::uint32_t member) { return !can_have(member, unit); });
      for (const std::uint32_t member : members[unit]) ++load[member];
    }
    for (std::uint32_t unit = 0; unit < members.size(); ++unit) {
      if (!members[unit].empty()) continue;
      std::uint32_t best = MUSTER_NONE;
      for (std::uint32_t member = 0; member < count; ++member) {
        if (!can_have(member, unit)) continue;
        if (best == MUSTER_NONE || load[member] < load[best]) best = member;
      }
      if (best == MUSTER_NONE) continue;
      members[unit].push_back(best);
      ++load[best];
    }
  }

  void place(const muster_selection* selection, const muster_partition_sink& out) const {
    const sdk::PartitionView view(views_.group);
    const muster_share_assignor_view* shares = views_.shares;
    sdk::MembersByUnit members(view.partition_count());
    for (std::uint32_t p = 0; shares == nullptr && p < members.size(); ++p) {
      if (view.current_owner()[p] != MUSTER_NONE) members[p].push_back(view.current_owner()[p]);
    }
    for (std::uint32_t member = 0; shares != nullptr && member < view.member_count(); ++member) {
      for (const auto p : sdk::ShareView(shares).current(member)) members[p].push_back(member);
    }
    place(members, view.member_count(), [&](std::uint32_t member, std::uint32_t p) {
      const auto first = view.topic_first();
      const auto topic = std::upper_bound(first.begin(), first.end(), p) - first.begin() - 1;
      const auto topics = view.subscribed_topics(member);
      return selects(selection, member, p) && (shares == nullptr || shares->assignable[p] != 0) &&
             std::binary_search(topics.begin(), topics.end(), topic);
    });
    for (std::uint32_t p = 0; p < members.size(); ++p) {
      for (const std::uint32_t& member : members[p]) out.assign(out.self, p, 1, &member);
    }
  }

  void place(const muster_selection* selection, const muster_task_sink& out) const {
    const sdk::TaskView view(views_.tasks);
    const CanHave can_have = [&](std::uint32_t member, std::uint32_t task) {
      return selects(selection, member, task) && view.runs(member, view.subtopology_of(task));
    };
    sdk::MembersByUnit active(view.task_count());
    for (std::uint32_t member = 0; member < view.member_count(); ++member) {
      for (const std::uint32_t task : view.active(member)) active[task].push_back(member);
    }
    place(active, view.member_count(), can_have);
    for (std::uint32_t task = 0; task < active.size(); ++task) {
      if (active[task].empty()) continue;
      out.active(out.self, task, 1, active[task].data());
      if (!view.is_stateful(view.subtopology_of(task))) continue;
      std::set<std::uint32_t> processes{view.member_processes()[active[task][0]]};
      for (std::uint32_t member = 0; member < view.member_count(); ++member) {
        if (processes.size() > view.num_standby_replicas()) break;
        if (can_have(member, task) && processes.insert(view.member_processes()[member]).second) {
          out.standby(out.self, task, 1, &member);
        }
      }
    }
  }

  template <class Sink, bool ForTasks>
  static muster_code assign(void* self, muster_str name, const muster_selection* selection,
                            const Sink* out, const muster_error_sink* error) {
    auto& own = *static_cast<FakeBaseAssignor*>(self);
    own.called.emplace_back(sdk::to_view(name));
    const bool fits = ForTasks ? own.views_.tasks != nullptr : own.views_.group != nullptr;
    const std::string why = fits ? own.failure : "no assignor of this kind is running";
    if (!why.empty()) {
      error->error(error->self, sdk::to_str(why));
      return MUSTER_UNAVAILABLE;
    }
    own.place(selection, *out);
    return MUSTER_OK;
  }

  Views views_;
  muster_base_assignor_v1 table_{sizeof table_, this, &assign<muster_partition_sink, false>,
                                 &assign<muster_task_sink, true>};
};

}  // namespace muster::testing
