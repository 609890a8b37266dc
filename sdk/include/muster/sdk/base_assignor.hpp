// Runs another assignor from within `assign`, so that an assignor only has to adjust its result.
// muster/abi/base_assignor.h has the contract. [worker]
#pragma once

#include <muster/abi/base_assignor.h>
#include <muster/abi/types.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <muster/sdk/failure.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/partition_assignor.hpp>
#include <muster/sdk/share_assignor.hpp>
#include <muster/sdk/task_assignor.hpp>
#include <muster/sdk/types.hpp>

namespace muster::sdk {

// The indexes of the members, and of the partitions or tasks, to assign. Unset means all.
struct Selection {
  std::optional<std::vector<std::uint32_t>> members = std::nullopt;
  std::optional<std::vector<std::uint32_t>> units = std::nullopt;
};

// The members of each partition or task.
using MembersByUnit = std::vector<std::vector<std::uint32_t>>;

// A placement of tasks that can be changed, and then written as the result.
struct TaskPlan {
  std::vector<std::uint32_t> active;  // by task: a member, or MUSTER_NONE
  MembersByUnit standby;
  MembersByUnit warmup;

  void write(TaskSink& out) const {
    out.active(0, active);
    for (std::uint32_t task = 0; task < active.size(); ++task) {
      for (const std::uint32_t member : standby[task]) out.standby(task, member);
      for (const std::uint32_t member : warmup[task]) out.warmup(task, member);
    }
  }
};

// Each `assign` throws Failure if the named assignor cannot be run, or fails.
class BaseAssignor {
 public:
  explicit BaseAssignor(const Host& host)
      : table_(host.service<muster_base_assignor_v1>(MUSTER_SERVICE_BASE_ASSIGNOR)) {}

  // Returns the member of each partition, or MUSTER_NONE.
  [[nodiscard]] std::vector<std::uint32_t> assign(std::string_view name, const PartitionView& view,
                                                  const Selection& selection = {}) const {
    TaskPlan result{std::vector(view.partition_count(), MUSTER_NONE), {}, {}};
    const muster_partition_sink sink{sizeof sink, &result, take_owners};
    run(&muster_base_assignor_v1::assign_partitions, name,
        {selection, view.member_count(), view.partition_count()}, sink);
    return std::move(result.active);
  }

  [[nodiscard]] MembersByUnit assign(std::string_view name, const ShareView& view,
                                     const Selection& selection = {}) const {
    TaskPlan result{{}, MembersByUnit(view.partition_count()), {}};
    const muster_partition_sink sink{sizeof sink, &result, take_members<&TaskPlan::standby>};
    run(&muster_base_assignor_v1::assign_partitions, name,
        {selection, view.member_count(), view.partition_count()}, sink);
    return std::move(result.standby);
  }

  [[nodiscard]] TaskPlan assign(std::string_view name, const TaskView& view,
                                const Selection& selection = {}) const {
    const std::uint32_t tasks = view.task_count();
    TaskPlan result{std::vector(tasks, MUSTER_NONE), MembersByUnit(tasks), MembersByUnit(tasks)};
    const muster_task_sink sink{sizeof sink, &result, take_owners, take_members<&TaskPlan::standby>,
                                take_members<&TaskPlan::warmup>};
    run(&muster_base_assignor_v1::assign_tasks, name, {selection, view.member_count(), tasks},
        sink);
    return result;
  }

 private:
  struct Part {
    const Selection& selection;
    std::uint32_t member_count;
    std::uint32_t unit_count;
  };

  static void take_owners(void* self, std::uint32_t first, std::uint32_t count,
                          const std::uint32_t* members) {
    std::copy_n(members, count, static_cast<TaskPlan*>(self)->active.begin() + first);
  }

  template <MembersByUnit TaskPlan::* Role>
  static void take_members(void* self, std::uint32_t first, std::uint32_t count,
                           const std::uint32_t* members) {
    MembersByUnit& lists = static_cast<TaskPlan*>(self)->*Role;
    for (std::uint32_t i = 0; i < count; ++i) {
      if (members[i] != MUSTER_NONE) lists[first + i].push_back(members[i]);
    }
  }

  static muster_bytes mask_of(const std::optional<std::vector<std::uint32_t>>& indexes,
                              std::uint32_t count, std::vector<std::uint8_t>& storage) {
    if (!indexes) return {nullptr, 0};
    storage.resize(count);
    for (const std::uint32_t index : *indexes) {
      if (index >= count) {
        throw Failure(MUSTER_INVALID_ARGUMENT, "the selection contains index " +
                                                   std::to_string(index) + " of " +
                                                   std::to_string(count));
      }
      storage[index] = 1;
    }
    return {storage.data(), count};
  }

  template <class Callback, class Sink>
  void run(Callback muster_base_assignor_v1::* callback, std::string_view name, const Part& part,
           const Sink& sink) const {
    std::vector<std::uint8_t> members;
    std::vector<std::uint8_t> units;
    const muster_selection selection{mask_of(part.selection.members, part.member_count, members),
                                     mask_of(part.selection.units, part.unit_count, units)};
    std::string message;
    const muster_error_sink error{sizeof error, &message, [](void* self, muster_str text) {
                                    *static_cast<std::string*>(self) = to_view(text);
                                  }};
    const muster_code code =
        offered(table_, callback)(table_->self, to_str(name), &selection, &sink, &error);
    if (code != MUSTER_OK) throw Failure(code, message);
  }

  const muster_base_assignor_v1* table_;
};

}  // namespace muster::sdk
