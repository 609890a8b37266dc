// ConsumerGroupDescribe. [shard]
#include "membership/describe.hpp"

#include <common/descriptions.hpp>
#include <common/member_order.hpp>

#include <algorithm>

#include "assignment/target.hpp"

namespace muster::consumer {
namespace {

using Described = DescribeResponse::DescribedGroup;
using TopicPartitions = DescribeResponse::TopicPartitions;

class Describer {
 public:
  static constexpr std::string_view topics_denied =
      "The group has described topic(s) that the client is not authorized to describe.";

  explicit Describer(const Context& context) : context_(context), metadata_(context.metadata()) {}

  // Of the topics that the description would name.
  bool may_see_topics(const Group& group, const auto& sees) const {
    std::vector<TopicId> seen;
    const auto add = [&](const auto& partitions) {
      for (const auto& one : partitions) {
        if (seen.empty() || seen.back() != one.topic) seen.push_back(one.topic);
      }
    };
    for (const auto& [id, member] : group.members()) {
      add(member.current.assigned);
      add(member.current.pending_revocation);
      add(group.target_of(id));
    }
    std::ranges::sort(seen);
    const auto repeated = std::ranges::unique(seen);
    seen.erase(repeated.begin(), repeated.end());
    return std::ranges::all_of(seen, [&](const TopicId& id) {
      const auto topic = metadata_.by_id(id.as<sdk::Uuid>());
      return !topic || sees(topic->name());
    });
  }

  DescribeResponse::Member describe(std::string_view id, const Member& member,
                                    const Partitions& target) const {
    DescribeResponse::Member out;
    out.member_id = id;
    out.instance_id = member.metadata.instance_id;
    out.rack_id = member.metadata.rack_id;
    out.member_epoch = member.current.epoch;
    out.client_id = member.metadata.client_id;
    out.client_host = member.metadata.client_host;
    const TopicNames& names = member.metadata.names();
    out.subscribed_topic_names.assign(names.begin(), names.end());
    out.subscribed_topic_regex = member.metadata.topic_regex;
    out.assignment.topic_partitions =
        groups::named_topics<TopicPartitions>(member.current.held(), metadata_);
    out.target_assignment.topic_partitions =
        groups::named_topics<TopicPartitions>(target, metadata_);
    out.member_type = member.metadata.classic ? 0 : 1;
    return out;
  }

  Described of(std::string_view id, const Group& group) const {
    Described out;
    out.group_epoch = group.epoch;
    out.assignor_name = group.described_assignor(wanted_assignor(context_, id, group));
    for (const auto* entry : groups::in_kafka_order(group.members())) {
      const auto& [member_id, member] = *entry;
      Partitions room;
      out.members.push_back(
          describe(member_id, member, context_.steered(id, group.target_of(member_id), room)));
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

}  // namespace muster::consumer
