// StreamsGroupDescribe. [shard]
#include "membership/describe.hpp"

#include <common/descriptions.hpp>
#include <common/member_order.hpp>

#include <algorithm>
#include <deque>

#include "draft.hpp"
#include "membership/described.hpp"

namespace muster::streams {
namespace {

using Described = DescribeResponse::DescribedGroup;

enum class DescriptionStatus : std::int8_t { not_asked = 0, not_stored = 1, error = 2, there = 3 };

// Keeps what one response only views.
class Describer {
 public:
  static constexpr std::string_view topics_denied =
      "The described group uses topics that the client is not authorized to describe.";

  Describer(const Context& context, const DescribeRequest& message)
      : context_(context), message_(message) {}

  [[nodiscard]] static bool may_see_topics(const Group& group, const auto& sees) {
    return !group.topology || std::ranges::all_of(named_topics(*group.topology), sees);
  }

  [[nodiscard]] std::optional<DescribeResponse::Topology> topology_of(const Group& group) {
    if (!group.topology) return std::nullopt;
    // As a heartbeat has configured it: topics that have come or gone since are the next one's.
    if (!group.configured_with) return describe(*group.topology);
    auto configured = configure(*group.topology, counts_of(*group.configured_with),
                                context_.settings.topology_updates());
    if (!configured || !configured->is_ready()) return describe(*group.topology);
    return describe(configured_.emplace_back(*std::move(configured)));
  }

  void add_description(const Group& group, Described& out) const {
    if (!message_.include_topology_description) return;
    const bool is_current =
        group.topology && group.description &&
        group.metadata.stored_description_topology_epoch == group.topology->epoch;
    const auto stored =
        is_current ? read_description(*group.description) : std::optional<DescriptionUpdate>();
    out.topology_description_status =
        static_cast<std::int8_t>(stored ? DescriptionStatus::there : DescriptionStatus::not_stored);
    if (stored) out.topology_description = describe(*stored);
  }

  [[nodiscard]] Described of(std::string_view id, const Group& group) {
    Described out;
    out.group_epoch = group.metadata.epoch;
    out.assignor_name = group.described_assignor(context_.settings.wanted_assignor(id));
    out.topology = topology_of(group);
    for (const auto* entry : groups::in_kafka_order(group.members())) {
      const TasksByRole& target =
          steered_tasks(context_.state.steering().of(id), group, group.target_of(entry->first),
                        targets_.emplace_back());
      out.members.push_back(describe(entry->first, entry->second, target));
    }
    add_description(group, out);
    return out;
  }

 private:
  const Context& context_;
  std::deque<TasksByRole> targets_;  // descriptions view them
  const DescribeRequest& message_;
  std::deque<ConfiguredTopology> configured_;
};

}  // namespace

void describe(const Context& context, const sdk::Request& request, const DescribeRequest& message,
              sdk::Decision& decision) {
  groups::describe_groups<DescribeResponse>(context, request, message, Describer(context, message),
                                            decision);
}

}  // namespace muster::streams
