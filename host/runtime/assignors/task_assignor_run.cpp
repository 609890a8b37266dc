// A task assignor's run. The check costs one look at each holder of each task.
#include <algorithm>
#include <vector>

#include "runtime/assignors/assignor_run.hpp"
#include "runtime/assignors/member_lists.hpp"
#include "runtime/assignors/task_placement.hpp"
#include "runtime/assignors/view_copy.hpp"
#include "runtime/assignors/view_part.hpp"

namespace muster::host {
namespace {

class TaskAssignorRun final : public AssignorRun {
 public:
  explicit TaskAssignorRun(const muster_task_assignor_view& given)
      : view_(without_memo(given)), copy_([this](auto& visit) { each_array(view_, visit); }) {}

  std::string_view interface_id() const override { return MUSTER_IFACE_TASK_ASSIGNOR; }
  std::string_view group_id() const override { return from_abi(view_.group_id); }
  std::uint32_t member_count() const override { return view_.member_count; }
  std::uint32_t unit_count() const override { return view_.task_first[view_.subtopology_count]; }
  std::int64_t now_ms() const override { return view_.now_ms; }
  UnitName name_of(std::uint32_t unit) const override {
    return name_in({view_.subtopology_ids, view_.subtopology_count}, view_.task_first, unit);
  }
  std::unique_ptr<AssignorRun> run_on(ViewPart* part) const override {
    return task_assignor_run(part == nullptr ? view_ : part->of(view_));
  }
  std::vector<LoadSource> load_sources() const override {
    std::vector<LoadSource> sources(view_.subtopology_count);
    for (std::uint32_t s = 0; s < view_.subtopology_count; ++s) {
      sources[s].partitions = view_.task_first[s + 1] - view_.task_first[s];
      if (view_.source_first == nullptr) continue;
      sources[s].topics = {view_.source_topics + view_.source_first[s],
                           view_.source_topics + view_.source_first[s + 1]};
    }
    return sources;
  }
  std::vector<std::uint64_t> owners() const override {
    std::vector<std::uint64_t> all(unit_count());
    for (std::uint32_t m = 0; m < view_.member_count; ++m) {
      for (std::uint32_t i = view_.active.first[m]; i < view_.active.first[m + 1]; ++i) {
        all[view_.active.tasks[i]] = owner_number(from_abi(view_.member_ids[m]));
      }
    }
    return all;
  }
  void set_loads(const muster_load* loads) override { view_.loads = loads; }
  void set_progress(const muster_progress* progress) override { view_.progress = progress; }
  const muster_progress* progress() const override { return view_.progress; }
  void set_memo(Bytes memo) override { view_.memo = to_abi(memo); }

  muster_code assign(const Assignor& assignor, const muster_error_sink* error) override {
    placement_.emplace(view_);
    const auto* table = static_cast<const muster_task_assignor_v1*>(assignor.table);
    const auto shown = shown_to(assignor, view_);
    return table->assign(assignor.self.get(), &shown, placement_->sink(), error);
  }

  std::optional<std::string> check() override { return placement_->check(); }

  void set_result(const std::vector<Grant>& grants) override {
    const muster_task_sink& sink = *placement_.emplace(view_).sink();
    for (const auto& [role, task, member] : grants) {
      const auto take = role == Grant::Role::active    ? sink.active
                        : role == Grant::Role::standby ? sink.standby
                                                       : sink.warmup;
      take(sink.self, task, 1, &member);
    }
  }

  void keep_owners() override { placement_->keep_owners(); }

  std::vector<Grant> grants() const override {
    std::vector<Grant> all;
    const auto add = [&](Grant::Role role, const std::vector<Replica>& replicas) {
      for (const auto& [task, member] : replicas) all.push_back({role, task, member});
    };
    add(Grant::Role::active, placement_->active_replicas());
    add(Grant::Role::standby, placement_->standbys());
    add(Grant::Role::warmup, placement_->warmups());
    return all;
  }

  void finish(std::int64_t elapsed_ms) override {
    const std::vector<Replica> active = placement_->active_replicas();
    active_ = by_member(active);
    standby_ = by_member(placement_->standbys());
    warmup_ = by_member(placement_->warmups());
    assignment_ = {sizeof assignment_, &view_,          placement_->active().data(),
                   table(active_),     table(standby_), table(warmup_),
                   elapsed_ms};
  }

  muster_bytes result() const override {
    return {reinterpret_cast<const std::uint8_t*>(&assignment_), sizeof assignment_};
  }

 private:
  // Ascending by task before, ascending by task in each member's list after.
  MemberLists by_member(const std::vector<Replica>& replicas) const {
    return {view_.member_count, replicas, &Replica::task};
  }
  static muster_member_tasks table(const MemberLists& lists) {
    return {lists.first.data(), lists.given.data()};
  }

  muster_task_assignor_view view_;
  ViewCopy copy_;
  std::optional<TaskPlacement> placement_;
  MemberLists active_, standby_, warmup_;
  muster_task_assignment assignment_{};
};

}  // namespace

std::unique_ptr<AssignorRun> task_assignor_run(const muster_task_assignor_view& view) {
  return std::make_unique<TaskAssignorRun>(view);
}

}  // namespace muster::host
