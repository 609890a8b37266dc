#include "runtime/assignors/partition_assignor_run.hpp"

#include "runtime/assignors/assignor_run.hpp"
#include "runtime/assignors/joined_topics.hpp"
#include "runtime/assignors/partition_view.hpp"
#include "runtime/assignors/view_copy.hpp"
#include "runtime/assignors/view_part.hpp"

namespace muster::host {
namespace {

class PartitionAssignorRun final : public AssignorRun {
 public:
  explicit PartitionAssignorRun(const muster_partition_assignor_view& given)
      : view_(without_memo(given)), copy_([this](auto& visit) { each_array(view_, visit); }) {}

  std::string_view interface_id() const override { return MUSTER_IFACE_PARTITION_ASSIGNOR; }
  std::string_view group_id() const override { return from_abi(view_.group_id); }
  std::uint32_t member_count() const override { return view_.member_count; }
  std::uint32_t unit_count() const override { return view_.topic_first[view_.topic_count]; }
  std::int64_t now_ms() const override { return view_.now_ms; }
  UnitName name_of(std::uint32_t unit) const override {
    return name_in({view_.topic_names, view_.topic_count}, view_.topic_first, unit);
  }
  std::unique_ptr<AssignorRun> run_on(ViewPart* part) const override {
    return partition_assignor_run(part == nullptr ? view_ : part->of(view_));
  }
  std::unique_ptr<AssignorRun> join_topics() override {
    JoinedTopics topics;
    auto run = std::make_unique<PartitionAssignorRun>(topics.of(view_));
    run->joined_units_ = topics.unit_of();
    run->on_finish_ = [this, topics](const auto& owners) { owner_ = topics.expand(owners); };
    return run;
  }
  std::span<const std::uint32_t> joined_units() const override { return joined_units_; }
  std::vector<LoadSource> load_sources() const override { return topic_load_sources(view_); }
  std::vector<std::uint64_t> owners() const override {
    std::vector<std::uint64_t> all(unit_count());
    for (std::uint32_t p = 0; p < all.size(); ++p) {
      const std::uint32_t member = view_.current_owner[p];
      if (member != MUSTER_NONE) all[p] = owner_number(from_abi(view_.member_ids[member]));
    }
    return all;
  }
  void set_loads(const muster_load* loads) override { view_.loads = loads; }
  void set_progress(const muster_progress* progress) override { view_.progress = progress; }
  const muster_progress* progress() const override { return view_.progress; }
  void set_memo(Bytes memo) override { view_.memo = to_abi(memo); }

  muster_code assign(const Assignor& assignor, const muster_error_sink* error) override {
    owner_.assign(view_.topic_first[view_.topic_count], MUSTER_NONE);
    leaves_unassigned_ = (assignor_flags(assignor) & MUSTER_ASSIGNOR_LEAVES_UNASSIGNED) != 0;
    const muster_partition_sink sink{sizeof sink, this, &PartitionAssignorRun::take};
    const auto* table = static_cast<const muster_partition_assignor_v1*>(assignor.table);
    const auto shown = shown_to(assignor, view_);
    return table->assign(assignor.self.get(), &shown, &sink, error);
  }

  std::optional<std::string> check() override {
    if (!in_range_) return "the assignment contains a partition that does not exist";
    if (twice_) return "a partition was assigned to two members";
    return check_assignment(view_, owner_, leaves_unassigned_);
  }

  void set_result(const std::vector<Grant>& grants) override {
    owner_.assign(unit_count(), MUSTER_NONE);
    for (const Grant& grant : grants) owner_[grant.unit] = grant.member;
  }

  void keep_owners() override {
    const Subscribers subscribers(view_);
    for (std::uint32_t t = 0; t < view_.topic_count; ++t) {
      for (std::uint32_t p = view_.topic_first[t]; p < view_.topic_first[t + 1]; ++p) {
        const std::uint32_t member = view_.current_owner[p];
        if (member != MUSTER_NONE && subscribers.subscribes(member, t)) owner_[p] = member;
      }
    }
  }

  std::vector<Grant> grants() const override {
    std::vector<Grant> all;
    for (std::uint32_t p = 0; p < owner_.size(); ++p) {
      if (owner_[p] != MUSTER_NONE) all.push_back({Grant::Role::active, p, owner_[p]});
    }
    return all;
  }

  void finish(std::int64_t) override {
    assignment_ = {sizeof assignment_, &view_, owner_.data()};
    if (on_finish_) on_finish_(owner_);
  }

  muster_bytes result() const override {
    return {reinterpret_cast<const std::uint8_t*>(&assignment_), sizeof assignment_};
  }

 private:
  static void take(void* self, std::uint32_t first, std::uint32_t count,
                   const std::uint32_t* members) {
    auto& run = *static_cast<PartitionAssignorRun*>(self);
    if (first > run.owner_.size() || count > run.owner_.size() - first) {
      run.in_range_ = false;
      return;
    }
    for (std::uint32_t i = 0; i < count; ++i) {
      if (members[i] == MUSTER_NONE) continue;
      if (run.owner_[first + i] != MUSTER_NONE) run.twice_ = true;
      run.owner_[first + i] = members[i];
    }
  }

  muster_partition_assignor_view view_;
  ViewCopy copy_;
  std::vector<std::uint32_t> owner_;
  std::vector<std::uint32_t> joined_units_;
  std::function<void(const std::vector<std::uint32_t>&)> on_finish_;
  bool leaves_unassigned_ = false;
  bool in_range_ = true;
  bool twice_ = false;
  muster_partition_assignment assignment_{};
};

}  // namespace

std::unique_ptr<AssignorRun> partition_assignor_run(const muster_partition_assignor_view& view) {
  return std::make_unique<PartitionAssignorRun>(view);
}

std::optional<std::string> check_assignment(const muster_partition_assignor_view& view,
                                            const std::vector<std::uint32_t>& owner,
                                            bool leaves_unassigned) {
  const Subscribers subscribers(view);
  for (std::uint32_t t = 0; t < view.topic_count; ++t) {
    for (std::uint32_t p = view.topic_first[t]; p < view.topic_first[t + 1]; ++p) {
      if (owner[p] == MUSTER_NONE) {
        if (leaves_unassigned || !subscribers.has_some(t)) continue;
        return partition_name(view, t, p) + " has subscribers but no owner";
      }
      std::string wrong = subscribers.wrong_with(t, p, owner[p]);
      if (!wrong.empty()) return wrong;
    }
  }
  return std::nullopt;
}

}  // namespace muster::host
