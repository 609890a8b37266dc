// ShareGroupDescribe. [shard]
#include "membership/describe.hpp"

#include <common/descriptions.hpp>
#include <common/member_order.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <string>
#include <vector>

namespace muster::share {
namespace {

using protocol::Error;
using Described = DescribeResponse::DescribedGroup;
using TopicPartitions = DescribeResponse::TopicPartitions;
constexpr auto& described_error = groups::error_of<Described>;

// One answer; keeps the error texts that the message only views.
class Description {
 public:
  Description(const Context& context, const sdk::Request& request, const DescribeRequest& message)
      : context_(context),
        message_(message),
        who_{request.principal(), request.client_host()},
        owner_(request.owner()),
        metadata_(context.metadata()) {
    texts_.reserve(message.group_ids.size());
  }

  Described of(std::string_view id) {
    if (!context_.settings.enabled()) return described_error(id, Error::unsupported_version);
    if (!context_.host.allowed(who_, sdk::Operation::describe, sdk::Resource::group, id)) {
      return described_error(id, Error::group_authorization_failed);
    }
    if (id.empty()) return described_error(id, Error::invalid_group_id);
    const Group* group = context_.state.find(id);
    if (group == nullptr) return not_found(id);
    Described out = describe(id, *group);
    if (may_see_topics(out)) return out;
    Described refused = described_error(id, Error::topic_authorization_failed);
    refused.error_message =
        "The group has described topic(s) that the client is not authorized to describe.";
    return refused;
  }

 private:
  Described not_found(std::string_view id) {
    Described out = described_error(id, Error::group_id_not_found);
    out.error_message =
        texts_.emplace_back(owner_.empty() ? sdk::text("Group ", id, " not found.")
                                           : sdk::text("Group ", id, " is not a share group."));
    return out;
  }

  [[nodiscard]] bool may_see_topics(const Described& description) const {
    return std::ranges::all_of(description.members, [&](const auto& member) {
      return std::ranges::all_of(member.assignment.topic_partitions, [&](const auto& topic) {
        return context_.host.allowed(who_, sdk::Operation::describe, sdk::Resource::topic,
                                     topic.topic_name);
      });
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

  [[nodiscard]] Described describe(std::string_view id, const Group& group) const {
    Described out;
    out.group_id = id;
    out.group_state = to_text(state_of(group));
    out.group_epoch = group.epoch;
    out.assignment_epoch = group.assignment_epoch;
    out.assignor_name = group.described_assignor(context_.settings.wanted_assignor(id));
    for (const auto* entry : groups::in_kafka_order(group.members())) {
      out.members.push_back(describe(entry->first, entry->second));
    }
    if (message_.include_authorized_operations) {
      out.authorized_operations = groups::authorized_operations(context_.host, who_, id);
    }
    return out;
  }

  const Context& context_;
  const DescribeRequest& message_;
  sdk::Principal who_;
  std::string_view owner_;
  sdk::Metadata metadata_;
  std::vector<std::string> texts_;
};

}  // namespace

void describe(const Context& context, const sdk::Request& request, const DescribeRequest& message,
              sdk::Decision& decision) {
  Description description(context, request, message);
  DescribeResponse response;
  for (const std::string_view id : message.group_ids) {
    response.groups.push_back(description.of(id));
  }
  protocol::Buffer body;
  protocol::encode(response, request.version(), body);
  decision.respond_owned(std::move(body));
}

protocol::Buffer refuse_description(const DescribeRequest& message, std::int16_t version,
                                    Error error) {
  return groups::refuse_descriptions<DescribeResponse>(message, version, error);
}

}  // namespace muster::share
