// Drives a partition assignor through its C table, as the host does, and checks what it gives.
// Tests only; one thread.
#pragma once

#include <muster/abi/partition_assignor.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <muster/testing/assignor_rig_of.hpp>

namespace muster::testing {

// What one run gave. `problem` is empty exactly if a host would take it.
struct Assigned {
  muster_code code = MUSTER_OK;
  std::string error;                 // what the assignor said when it failed
  std::vector<std::uint32_t> owner;  // by partition: member index, or MUSTER_NONE
  std::string problem;

  bool operator==(const Assigned&) const = default;
  // The partitions of a member, ascending.
  std::vector<std::uint32_t> of(std::uint32_t member) const {
    std::vector<std::uint32_t> out;
    for (std::uint32_t partition = 0; partition < owner.size(); ++partition) {
      if (owner[partition] == member) out.push_back(partition);
    }
    return out;
  }
};

inline bool subscribes(const muster_partition_assignor_view& view, std::uint32_t member,
                       std::uint32_t topic) {
  const std::uint32_t* first = view.subscription_first + view.member_subscription[member];
  const std::uint32_t* topics = view.subscription_topics;
  return std::binary_search(topics + first[0], topics + first[1], topic);
}

// How many partitions that had an owner got another one.
inline std::uint32_t moved(const muster_partition_assignor_view& view, const Assigned& assigned) {
  std::uint32_t count = 0;
  for (std::size_t partition = 0; partition < assigned.owner.size(); ++partition) {
    const std::uint32_t before = view.current_owner[partition];
    if (before != MUSTER_NONE && before != assigned.owner[partition]) ++count;
  }
  return count;
}

// Between the member with the most partitions and the one with the fewest.
inline std::uint32_t spread(const muster_partition_assignor_view& view, const Assigned& assigned) {
  if (view.member_count == 0) return 0;
  std::vector<std::uint32_t> load(view.member_count);
  for (const std::uint32_t member : assigned.owner) {
    if (member != MUSTER_NONE) ++load.at(member);
  }
  const auto [least, most] = std::minmax_element(load.begin(), load.end());
  return *most - *least;
}

// The host's sink: keeps the owners and the first broken promise.
class OwnerCollector {
 public:
  OwnerCollector(const muster_partition_assignor_view& view, Assigned* out)
      : view_(view), out_(out) {
    out_->owner.assign(view.topic_count == 0 ? 0 : view.topic_first[view.topic_count], MUSTER_NONE);
  }
  OwnerCollector(const OwnerCollector&) = delete;
  OwnerCollector& operator=(const OwnerCollector&) = delete;

  const muster_partition_sink* table() const { return &table_; }
  void allow_unassigned() { allows_unassigned_ = true; }

  void check() {
    for (std::uint32_t topic = 0; topic < view_.topic_count; ++topic) {
      for (std::uint32_t p = view_.topic_first[topic]; p < view_.topic_first[topic + 1]; ++p) {
        check(p, topic);
      }
    }
  }

 private:
  static void assign(void* self, std::uint32_t first, std::uint32_t count,
                     const std::uint32_t* members) {
    auto& sink = *static_cast<OwnerCollector*>(self);
    for (std::uint32_t i = 0; i < count; ++i) sink.take(std::uint64_t{first} + i, members[i]);
  }
  void take(std::uint64_t partition, std::uint32_t member) {
    if (partition >= out_->owner.size()) return complain(partition, "does not exist");
    if (member == MUSTER_NONE) return;
    if (member >= view_.member_count)
      return complain(partition, "is assigned to an unknown member");
    if (out_->owner[partition] != MUSTER_NONE) complain(partition, "is assigned twice");
    out_->owner[partition] = member;
  }
  void check(std::uint32_t partition, std::uint32_t topic) {
    const std::uint32_t member = out_->owner[partition];
    if (member == MUSTER_NONE && allows_unassigned_) return;
    if (member == MUSTER_NONE) return complain(partition, "has no owner");
    if (!subscribes(view_, member, topic)) complain(partition, "is assigned to a non-subscriber");
  }
  void complain(std::uint64_t partition, std::string_view what) {
    if (!out_->problem.empty()) return;
    out_->problem = "partition " + std::to_string(partition) + " " + std::string{what};
  }

  const muster_partition_assignor_view& view_;
  Assigned* out_;
  bool allows_unassigned_ = false;
  muster_partition_sink table_{sizeof table_, this, &assign};
};

struct PartitionAssignorKind {
  using Table = muster_partition_assignor_v1;
  using View = muster_partition_assignor_view;
  using Result = Assigned;
  using Collector = OwnerCollector;
  static constexpr std::string_view interface_id = MUSTER_IFACE_PARTITION_ASSIGNOR;
  static constexpr std::string_view name = "partition assignor";
};
using AssignorRig = AssignorRigOf<PartitionAssignorKind>;

}  // namespace muster::testing
