// Views of a group in which its members have another assignment than the present one. [worker]
#pragma once

#include <muster/abi/assignor.h>

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "runtime/assignors/assignor_run.hpp"
#include "runtime/assignors/view_part.hpp"

namespace muster::host {

// All members and units of `whole`, which have what `grants` says.
class GrantedView : public ViewPart {
 public:
  explicit GrantedView(const AssignorRun& whole);

  muster_partition_assignor_view of(const muster_partition_assignor_view& whole) override;
  muster_share_assignor_view of(const muster_share_assignor_view& whole) override;
  muster_task_assignor_view of(const muster_task_assignor_view& whole) override;

  // The result of a run on this view, in the indexes of the whole one.
  [[nodiscard]] std::vector<Grant> whole_result(const AssignorRun& done) const;

 protected:
  std::vector<Grant> grants;  // in the indexes of the whole view, ascending by unit in each role

 private:
  // In the indexes of this view.
  [[nodiscard]] std::vector<Grant> kept(Grant::Role role) const;
  template <class Lists>
  Lists lists_of(Grant::Role role);
};

// A copy of a muster_holding.
struct Holding {
  std::string member;
  std::string source;
  std::uint32_t number = 0;
  bool is_standby = false;
};

std::vector<Holding> copy_of(std::span<const muster_holding> holdings);

// The view of muster_run_settings.former. A client has written that, so this leaves out what no
// real view could have.
class FormerView final : public GrantedView {
 public:
  FormerView(const AssignorRun& whole, std::span<const Holding> former)
      : GrantedView(whole), former_(former) {}

  using GrantedView::of;  // The third kind of view contains one of partitions.
  muster_partition_assignor_view of(const muster_partition_assignor_view& whole) override;
  muster_task_assignor_view of(const muster_task_assignor_view& whole) override;

 private:
  // Sets `grants`. `first` has the first unit of each source, and then the number of units.
  void look_up(std::span<const muster_str> member_ids, std::span<const muster_str> sources,
               const std::uint32_t* first);

  std::span<const Holding> former_;
};

}  // namespace muster::host
