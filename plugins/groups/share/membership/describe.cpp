// ShareGroupDescribe. [shard]
#include "membership/describe.hpp"

#include <common/descriptions.hpp>
#include <common/member_order.hpp>

#include <algorithm>
#include <set>

namespace muster::share {
namespace {

using Described = DescribeResponse::DescribedGroup;
using TopicPartitions = DescribeResponse::TopicPartitions;

class Describer {
 public:
  static constexpr std::string_view topics_denied =
      "The group has described topic(s) that the client is not authorized to describe.";

  explicit Describer(const Context& context) : context_(context), metadata_(context.metadata()) {}

  [[nodiscard]] bool may_see_topics(const Group& group, const auto& sees) const {
    std::set<groups::TopicId> assigned;
    for (const auto& [id, member] : group.members()) {
      for (const groups::TopicPartition& at : member.current.assigned) assigned.insert(at.topic);
    }
    return std::ranges::all_of(assigned, [&](const groups::TopicId& id) {
      const auto topic = metadata_.by_id(id.as<sdk::Uuid>());
      return !topic || sees(topic->name());
    });
  }

  [[nodiscard]] DescribeResponse::Member describe(std::string_view id, const Member& member) const {
    DescribeResponse::Member out;
    out.member_id = id;
    out.rack_id = member.metadata.rack_id;
    out.member_epoch = member.current.epoch;
    out.client_id = member.metadata.client_id;
    out.client_host = member.metadata.client_host;
    const groups::TopicNames& names = member.metadata.names();
    out.subscribed_topic_names.assign(names.begin(), names.end());
    out.assignment.topic_partitions =
        groups::named_topics<TopicPartitions>(member.current.assigned, metadata_);
    return out;
  }

  [[nodiscard]] Described of(std::string_view id, const Group& group) const {
    Described out;
    out.group_epoch = group.epoch;
    out.assignor_name = group.described_assignor(context_.settings.wanted_assignor(id));
    for (const auto* entry : groups::in_kafka_order(group.members())) {
      out.members.push_back(describe(entry->first, entry->second));
    }
    return out;
  }

 private:
  const Context& context_;
  sdk::Metadata metadata_;
};

}  // namespace

void describe(const Context& context, const sdk::Request& request, const DescribeRequest& message,
              sdk::Decision& decision) {
  groups::describe_groups<DescribeResponse>(context, request, message, Describer(context),
                                            decision);
}

}  // namespace muster::share
