// The view of a part of a group, for an assignor that another one runs on a selection. [worker]
#pragma once

#include <muster/abi/partition_assignor.h>
#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>

#include <cstdint>
#include <memory>
#include <vector>

namespace muster::host {

// Ascending indexes of the whole view. An index in the part is a position in this list.
using Selected = std::vector<std::uint32_t>;

Selected first_indexes(std::uint32_t count);
// The index in the part, or MUSTER_NONE.
std::uint32_t index_in(const Selected& selected, std::uint32_t index);

// Owns the arrays that differ from those of the whole view, which must outlive it. Each `of` also
// removes from `units` the partitions that no selected member subscribes to.
class ViewPart {
 public:
  Selected members;
  Selected units;

  virtual ~ViewPart() = default;

  [[nodiscard]] virtual muster_partition_assignor_view of(
      const muster_partition_assignor_view& whole);
  [[nodiscard]] virtual muster_share_assignor_view of(const muster_share_assignor_view& whole);
  [[nodiscard]] virtual muster_task_assignor_view of(const muster_task_assignor_view& whole);

 protected:
  template <class T>
  const T* keep(std::vector<T> array) {
    const auto kept = std::make_shared<const std::vector<T>>(std::move(array));
    arrays_.push_back(kept);
    return kept->data();
  }

 private:
  template <class T>
  void pick(const T*& array, const Selected& selected);
  // Picks the lists that start at `first`. Returns the positions of their entries.
  Selected pick_lists(const std::uint32_t*& first, const Selected& selected);
  // Picks the members' lists of units, without those that are not selected.
  Selected pick_holdings(const std::uint32_t*& first, const std::uint32_t*& held);
  // Gives the distinct values of a picked array new numbers. Returns the old ones.
  Selected renumber(const std::uint32_t*& by_member);
  // Returns the topics or sub-topologies that have a selected unit, and rewrites `first` for them.
  Selected pick_sources(const std::uint32_t*& first, std::uint32_t count);
  void drop_unsubscribed(const muster_partition_assignor_view& whole);
  void pick_subscriptions(muster_partition_assignor_view& view, const Selected& topics);
  template <class View>
  void pick_members(View& view);

  std::vector<std::shared_ptr<const void>> arrays_;
};

}  // namespace muster::host
