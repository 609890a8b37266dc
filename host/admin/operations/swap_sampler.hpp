// Reads the samples of a group by which a watched swap is judged. One thread.
#pragma once

#include "admin/operations/client.hpp"
#include "admin/operations/lag_times.hpp"
#include "admin/operations/readership.hpp"
#include "admin/operations/swap_judge.hpp"

#include <cstddef>
#include <set>
#include <string>
#include <utility>

namespace muster::host {

// The group with its members, whatever its type is by now.
[[nodiscard]] Outcome<GroupDescription> read_membership(Client& client, const std::string& id);

class SwapSampler {
 public:
  // It takes the result of read_membership(), and fails if the lag cannot be read.
  [[nodiscard]] Outcome<SwapSample> read(Client& client, GroupDescription description);
  // From now on, a partition that has had an owner must keep one.
  void on_swap() { is_swapped_ = true; }
  // The partitions or tasks that have changed their member since the swap.
  [[nodiscard]] std::size_t moves() const { return moves_; }

 private:
  // Drops what the former assignor has left out, and topics that are deleted or unsubscribed.
  void forget_unneeded(Client& client, const Readership& readership);
  void count_moves(const GroupDescription& description);

  RecordTimes times_;
  bool has_probed_ = false;
  bool is_swapped_ = false;
  std::set<PartitionName> read_before_;
  std::set<std::pair<PartitionName, std::string>> holdings_;  // with each one's member
  std::size_t moves_ = 0;
};

}  // namespace muster::host
