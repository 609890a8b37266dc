// muster.share.partition-assignor/1 in C++. An author's class has
//   void assign(const ShareView&, PartitionSink&) const;   // [worker] pure
// and, if it has options, static constexpr muster_option options[].
#pragma once

#include <muster/abi/share_assignor.h>

#include <cstdint>
#include <span>
#include <utility>

#include <muster/sdk/assignor.hpp>
#include <muster/sdk/instance.hpp>
#include <muster/sdk/partition_assignor.hpp>
#include <muster/sdk/types.hpp>

namespace muster::sdk {

inline std::span<const std::uint32_t> partitions_of(const muster_member_partitions& all,
                                                    std::uint32_t member) {
  return {all.partitions + all.first[member], all.first[member + 1] - all.first[member]};
}

// The group as a PartitionView tells it, but for who has what. Good until the slot returns.
class ShareView : private PartitionView {
 public:
  using PartitionView::client_host;
  using PartitionView::client_id;
  using PartitionView::group_id;
  using PartitionView::Indexes;
  using PartitionView::joined_ms;
  using PartitionView::leader_rack;
  using PartitionView::loads;
  using PartitionView::locate;
  using PartitionView::member_count;
  using PartitionView::member_ids;
  using PartitionView::member_racks;
  using PartitionView::member_subscription;
  using PartitionView::memo;
  using PartitionView::now_ms;
  using PartitionView::partition_count;
  using PartitionView::partition_racks;
  using PartitionView::partitions;
  using PartitionView::progress;
  using PartitionView::racks;
  using PartitionView::subscribed_topics;
  using PartitionView::subscribers;
  using PartitionView::subscription;
  using PartitionView::subscription_count;
  using PartitionView::tag;
  using PartitionView::topic_count;
  using PartitionView::topic_first;
  using PartitionView::topic_id;
  using PartitionView::topic_names;

  explicit ShareView(const muster_share_assignor_view* table)
      : PartitionView(table->group), table_(table) {}

  // Only such a partition may be given to members.
  bool is_assignable(std::uint32_t partition) const { return table_->assignable[partition] != 0; }
  // What a member was last meant to have, ascending: also what it no longer subscribes, and what is
  // no longer assignable.
  Indexes current(std::uint32_t member) const { return partitions_of(table_->current, member); }

  const muster_share_assignor_view* table() const { return table_; }

 private:
  const muster_share_assignor_view* table_;
};

template <class Assignor>
struct ShareAssignorSlots {
  static muster_code assign(void* self, const muster_share_assignor_view* view,
                            const muster_partition_sink* out,
                            const muster_error_sink* error) noexcept {
    return guarded_code(Complaint{error}, [&] {
      PartitionSink sink{out};
      return std::as_const(Instance<Assignor>::of(self)).assign(ShareView{view}, sink);
    });
  }
};

template <class Assignor>
inline constexpr muster_share_assignor_v1 share_assignor_table = {
    .struct_size = sizeof(muster_share_assignor_v1),
    .create = &create_instance<Assignor>,
    .destroy = &destroy_instance<Assignor>,
    .assign = &ShareAssignorSlots<Assignor>::assign,
    .flags = detail::flags_of<Assignor>(),
    .validate_options = detail::validator_of<Assignor>(),
};

}  // namespace muster::sdk
