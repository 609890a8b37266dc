// Drives a share group's assignor through its C table, as the host does, and checks what it gives.
// Tests only; one thread.
#pragma once

#include <muster/abi/share_assignor.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <muster/testing/assignor_rig.hpp>
#include <muster/testing/assignor_rig_of.hpp>

namespace muster::testing {

// What one run gave. `problem` is empty exactly if a host would take it.
struct SharesAssigned {
  muster_code code = MUSTER_OK;
  std::string error;                             // what the assignor said when it failed
  std::vector<std::set<std::uint32_t>> members;  // by partition
  std::string problem;

  bool operator==(const SharesAssigned&) const = default;
  // The partitions of a member, ascending.
  std::vector<std::uint32_t> of(std::uint32_t member) const {
    std::vector<std::uint32_t> out;
    for (std::uint32_t partition = 0; partition < members.size(); ++partition) {
      if (members[partition].count(member) != 0) out.push_back(partition);
    }
    return out;
  }
};

// How many partitions members had and have no longer, each counted once for each such member.
inline std::uint32_t moved(const muster_share_assignor_view& view, const SharesAssigned& assigned) {
  std::uint32_t count = 0;
  for (std::uint32_t member = 0; member < view.group->member_count; ++member) {
    for (auto i = view.current.first[member]; i < view.current.first[member + 1]; ++i) {
      if (assigned.members.at(view.current.partitions[i]).count(member) == 0) ++count;
    }
  }
  return count;
}

// Between the member with the most partitions and the one with the fewest.
inline std::uint32_t spread(const muster_share_assignor_view& view,
                            const SharesAssigned& assigned) {
  if (view.group->member_count == 0) return 0;
  std::vector<std::uint32_t> load(view.group->member_count);
  for (const auto& members : assigned.members) {
    for (const std::uint32_t member : members) ++load.at(member);
  }
  const auto [least, most] = std::minmax_element(load.begin(), load.end());
  return *most - *least;
}

// The host's sink: keeps who got what and the first broken promise.
class ShareCollector {
 public:
  ShareCollector(const muster_share_assignor_view& view, SharesAssigned* out)
      : view_(view), group_(*view.group), out_(out) {
    out_->members.resize(group_.topic_count == 0 ? 0 : group_.topic_first[group_.topic_count]);
  }
  ShareCollector(const ShareCollector&) = delete;
  ShareCollector& operator=(const ShareCollector&) = delete;

  const muster_partition_sink* table() const { return &table_; }
  void allow_unassigned() { allows_unassigned_ = true; }

  void check() {
    for (std::uint32_t topic = 0; topic < group_.topic_count; ++topic) {
      for (auto p = group_.topic_first[topic]; p < group_.topic_first[topic + 1]; ++p) {
        check(p, topic);
      }
    }
  }

 private:
  static void assign(void* self, std::uint32_t first, std::uint32_t count,
                     const std::uint32_t* members) {
    auto& sink = *static_cast<ShareCollector*>(self);
    for (std::uint32_t i = 0; i < count; ++i) sink.take(std::uint64_t{first} + i, members[i]);
  }
  void take(std::uint64_t partition, std::uint32_t member) {
    if (partition >= out_->members.size()) return complain(partition, "does not exist");
    if (member == MUSTER_NONE) return;
    if (member >= group_.member_count)
      return complain(partition, "is assigned to an unknown member");
    if (!out_->members[partition].insert(member).second) {
      complain(partition, "is assigned to one member twice");
    }
  }
  void check(std::uint32_t partition, std::uint32_t topic) {
    const auto& members = out_->members[partition];
    if (view_.assignable[partition] == 0) {
      if (!members.empty()) complain(partition, "is not assignable");
      return;
    }
    if (members.empty() && !allows_unassigned_) return complain(partition, "has no member");
    for (const std::uint32_t member : members) {
      if (!subscribes(group_, member, topic))
        complain(partition, "is assigned to a non-subscriber");
    }
  }
  void complain(std::uint64_t partition, std::string_view what) {
    if (!out_->problem.empty()) return;
    out_->problem = "partition " + std::to_string(partition) + " " + std::string{what};
  }

  const muster_share_assignor_view& view_;
  const muster_partition_assignor_view& group_;
  SharesAssigned* out_;
  bool allows_unassigned_ = false;
  muster_partition_sink table_{sizeof table_, this, &assign};
};

struct ShareAssignorKind {
  using Table = muster_share_assignor_v1;
  using View = muster_share_assignor_view;
  using Result = SharesAssigned;
  using Collector = ShareCollector;
  static constexpr std::string_view interface_id = MUSTER_IFACE_SHARE_ASSIGNOR;
  static constexpr std::string_view name = "share assignor";
};
using ShareAssignorRig = AssignorRigOf<ShareAssignorKind>;

}  // namespace muster::testing
