// A share assignor's run. The check costs a sort of what was given, and one look at each.
#include <algorithm>
#include <compare>
#include <vector>

#include "runtime/assignors/assignor_run.hpp"
#include "runtime/assignors/member_lists.hpp"
#include "runtime/assignors/partition_view.hpp"
#include "runtime/assignors/view_copy.hpp"
#include "runtime/assignors/view_part.hpp"

namespace muster::host {
namespace {

// A member that was given a partition.
struct Share {
  std::uint32_t partition;
  std::uint32_t member;

  friend auto operator<=>(const Share&, const Share&) = default;
};

class ShareAssignorRun final : public AssignorRun {
 public:
  explicit ShareAssignorRun(const muster_share_assignor_view& given)
      : view_(known_part(given)),
        group_(without_memo(*given.group)),
        copy_([this](auto& visit) { each_array(view_, group_, visit); }) {}

  std::string_view interface_id() const override { return MUSTER_IFACE_SHARE_ASSIGNOR; }
  std::string_view group_id() const override { return from_abi(group_.group_id); }
  std::uint32_t member_count() const override { return group_.member_count; }
  std::uint32_t unit_count() const override { return group_.topic_first[group_.topic_count]; }
  std::int64_t now_ms() const override { return group_.now_ms; }
  UnitName name_of(std::uint32_t unit) const override {
    return name_in({group_.topic_names, group_.topic_count}, group_.topic_first, unit);
  }
  std::unique_ptr<AssignorRun> run_on(ViewPart* part) const override {
    return share_assignor_run(part == nullptr ? view_ : part->of(view_));
  }
  std::vector<LoadSource> load_sources() const override { return topic_load_sources(group_); }
  void set_loads(const muster_load* loads) override { group_.loads = loads; }
  void set_progress(const muster_progress* progress) override { group_.progress = progress; }
  const muster_progress* progress() const override { return group_.progress; }
  void set_memo(Bytes memo) override { group_.memo = to_abi(memo); }

  muster_code assign(const Assignor& assignor, const muster_error_sink* error) override {
    shares_.clear();
    leaves_unassigned_ = (assignor_flags(assignor) & MUSTER_ASSIGNOR_LEAVES_UNASSIGNED) != 0;
    const muster_partition_sink sink{sizeof sink, this, &ShareAssignorRun::take};
    const auto* table = static_cast<const muster_share_assignor_v1*>(assignor.table);
    const auto group = shown_to(assignor, group_);
    muster_share_assignor_view shown = view_;
    shown.group = &group;
    return table->assign(assignor.self.get(), &shown, &sink, error);
  }

  std::optional<std::string> check() override {
    if (!in_range_) return "the assignment contains a partition that does not exist";
    std::ranges::sort(shares_);
    const Subscribers subscribers(group_);
    auto share = shares_.begin();
    for (std::uint32_t t = 0; t < group_.topic_count; ++t) {
      for (std::uint32_t p = group_.topic_first[t]; p < group_.topic_first[t + 1]; ++p) {
        auto end = share;
        while (end != shares_.end() && end->partition == p) ++end;
        const std::string wrong = wrong_with_shares(subscribers, t, p, {share, end});
        if (!wrong.empty()) return wrong;
        share = end;
      }
    }
    return std::nullopt;
  }

  void set_result(const std::vector<Grant>& grants) override {
    shares_.clear();
    for (const Grant& grant : grants) shares_.push_back({grant.unit, grant.member});
  }

  void keep_owners() override {
    const Subscribers subscribers(group_);
    const std::span ends(group_.topic_first + 1, group_.topic_count);
    std::vector<Share> kept;
    std::vector<bool> is_owned(unit_count());
    for (std::uint32_t m = 0; m < group_.member_count; ++m) {
      for (auto i = view_.current.first[m]; i < view_.current.first[m + 1]; ++i) {
        const std::uint32_t p = view_.current.partitions[i];
        const auto t = static_cast<std::uint32_t>(std::ranges::upper_bound(ends, p) - ends.begin());
        if (view_.assignable[p] == 0 || !subscribers.subscribes(m, t)) continue;
        kept.push_back({p, m});
        is_owned[p] = true;
      }
    }
    std::erase_if(shares_, [&](const Share& share) { return is_owned[share.partition]; });
    shares_.insert(shares_.end(), kept.begin(), kept.end());
    std::ranges::sort(shares_);
  }

  std::vector<Grant> grants() const override {
    std::vector<Grant> all;
    all.reserve(shares_.size());
    for (const auto& [p, member] : shares_) all.push_back({Grant::Role::active, p, member});
    return all;
  }

  void finish(std::int64_t) override {
    members_ = {group_.member_count, shares_, &Share::partition};
    assignment_ = {sizeof assignment_, &view_, {members_.first.data(), members_.given.data()}};
  }

  muster_bytes result() const override {
    return {reinterpret_cast<const std::uint8_t*>(&assignment_), sizeof assignment_};
  }

 private:
  static void take(void* self, std::uint32_t first, std::uint32_t count,
                   const std::uint32_t* members) {
    auto& run = *static_cast<ShareAssignorRun*>(self);
    const std::uint32_t partitions = run.group_.topic_first[run.group_.topic_count];
    if (first > partitions || count > partitions - first) {
      run.in_range_ = false;
      return;
    }
    for (std::uint32_t i = 0; i < count; ++i) {
      if (members[i] != MUSTER_NONE) run.shares_.push_back({first + i, members[i]});
    }
  }

  // `shares`: those of the partition, by member.
  std::string wrong_with_shares(const Subscribers& subscribers, std::uint32_t topic,
                                std::uint32_t partition, std::span<const Share> shares) const {
    const auto name = [&] { return partition_name(group_, topic, partition); };
    if (view_.assignable[partition] == 0) {
      return shares.empty() ? std::string{} : name() + " was assigned but is not assignable";
    }
    if (shares.empty() && !leaves_unassigned_ && subscribers.has_some(topic)) {
      return name() + " has subscribers but no member";
    }
    for (std::size_t i = 0; i < shares.size(); ++i) {
      const std::uint32_t member = shares[i].member;
      std::string wrong = subscribers.wrong_with(topic, partition, member);
      if (!wrong.empty()) return wrong;
      if (i > 0 && shares[i - 1].member == member) {
        return name() + " was assigned to '" + std::string(from_abi(group_.member_ids[member])) +
               "' twice";
      }
    }
    return {};
  }

  muster_share_assignor_view view_;
  muster_partition_assignor_view group_;
  ViewCopy copy_;
  std::vector<Share> shares_;
  bool leaves_unassigned_ = false;
  bool in_range_ = true;
  MemberLists members_;
  muster_share_assignment assignment_{};
};

}  // namespace

std::unique_ptr<AssignorRun> share_assignor_run(const muster_share_assignor_view& view) {
  return std::make_unique<ShareAssignorRun>(view);
}

}  // namespace muster::host
