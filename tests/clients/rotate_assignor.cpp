// Assignors of all three kinds for the live-swap scenario. They deal in the order of the member
// ids, starting at ROTATE_START plus the option rotate.by, so changing either by one moves
// everything. All members must have the same subscription.
#include <muster/sdk/plugin.hpp>

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <vector>

namespace {

namespace sdk = muster::sdk;

class Rotate {
 public:
  static constexpr muster_option options[] = {
      sdk::int_option("rotate.by").by_default("0").range("0", "1000").doc("The members to skip."),
  };

  Rotate(const sdk::Host& /*host*/, const sdk::Options& values) : by_(values, "rotate.by") {}

  void assign(const sdk::PartitionView& view, sdk::PartitionSink& out) const {
    out.assign(0, deal(view, view.partition_count()));
  }
  void assign(const sdk::ShareView& view, sdk::PartitionSink& out) const {
    std::vector<std::uint32_t> owners = deal(view, view.partition_count());
    for (std::uint32_t partition = 0; partition < owners.size(); ++partition) {
      if (!view.is_assignable(partition)) owners[partition] = MUSTER_NONE;
    }
    out.assign(0, owners);
  }
  void assign(const sdk::TaskView& view, sdk::TaskSink& out) const {
    out.active(0, deal(view, view.task_count()));
  }

 private:
  template <class View>
  std::vector<std::uint32_t> deal(const View& view, std::uint32_t count) const {
    if (view.member_count() == 0) return {};
    std::vector<std::uint32_t> members(view.member_count());
    std::iota(members.begin(), members.end(), 0U);
    std::ranges::sort(members, {}, [&](std::uint32_t member) { return view.member_ids()[member]; });
    auto turn = static_cast<std::size_t>(ROTATE_START + by_());
    std::vector<std::uint32_t> owners(count);
    for (std::uint32_t& owner : owners) owner = members[turn++ % members.size()];
    return owners;
  }

  sdk::Int64Option by_;
};

}  // namespace

MUSTER_PLUGIN(MUSTER_PARTITION_ASSIGNOR(Rotate, "rotate"), MUSTER_SHARE_ASSIGNOR(Rotate, "rotate"),
              MUSTER_TASK_ASSIGNOR(Rotate, "rotate"));
