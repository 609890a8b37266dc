// StreamsGroupDescribe. [shard]
#include "membership/describe.hpp"

#include <common/descriptions.hpp>
#include <common/member_order.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <deque>
#include <string>
#include <vector>

#include "membership/described.hpp"

namespace muster::streams {
namespace {

using protocol::Error;
using Described = DescribeResponse::DescribedGroup;
constexpr auto& error_of = groups::error_of<Described>;

enum class DescriptionStatus : std::int8_t { not_asked = 0, not_stored = 1, error = 2, there = 3 };

// One answer; keeps what the message only views.
class Description {
 public:
  Description(const Context& context, const sdk::Request& request, const DescribeRequest& message)
      : context_(context),
        message_(message),
        who_{request.principal(), request.client_host()},
        owner_(request.owner()) {
    texts_.reserve(message.group_ids.size());
  }

  Described of(std::string_view id) {
    if (!context_.settings.enabled()) return error_of(id, Error::unsupported_version);
    if (!may(sdk::Operation::describe, sdk::Resource::group, id)) {
      return error_of(id, Error::group_authorization_failed);
    }
    if (id.empty()) return error_of(id, Error::invalid_group_id);
    const Group* group = context_.state.find(id);
    if (group == nullptr) return not_found(id);
    if (may_see_topics(*group)) return describe_group(id, *group);
    Described out = error_of(id, Error::topic_authorization_failed);
    out.error_message =
        "The described group uses topics that the client is not authorized to describe.";
    return out;
  }

 private:
  [[nodiscard]] bool may(sdk::Operation operation, sdk::Resource type,
                         std::string_view name) const {
    return context_.host.allowed(who_, operation, type, name);
  }

  Described not_found(std::string_view id) {
    Described out = error_of(id, Error::group_id_not_found);
    out.error_message =
        texts_.emplace_back(owner_.empty() ? sdk::text("Group ", id, " not found.")
                                           : sdk::text("Group ", id, " is not a streams group."));
    return out;
  }

  [[nodiscard]] bool may_see_topics(const Group& group) const {
    if (!group.topology) return true;
    const auto sees = [&](std::string_view topic) {
      return may(sdk::Operation::describe, sdk::Resource::topic, topic);
    };
    return std::ranges::all_of(group.topology->subtopologies, [&](const Subtopology& of) {
      return std::ranges::all_of(of.source_topics, sees) &&
             std::ranges::all_of(of.repartition_sink_topics, sees) &&
             std::ranges::all_of(of.repartition_source_topics, sees, &TopicInfo::name) &&
             std::ranges::all_of(of.state_changelog_topics, sees, &TopicInfo::name);
    });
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

  [[nodiscard]] Described describe_group(std::string_view id, const Group& group) {
    Described out;
    out.group_id = id;
    out.group_state = to_text(state_of(group));
    out.group_epoch = group.metadata.epoch;
    out.assignment_epoch = group.assignment_epoch;
    out.assignor_name = group.described_assignor(context_.settings.wanted_assignor(id));
    out.topology = topology_of(group);
    for (const auto* entry : groups::in_kafka_order(group.members())) {
      out.members.push_back(describe(entry->first, entry->second, group.target_of(entry->first)));
    }
    add_description(group, out);
    if (message_.include_authorized_operations) {
      out.authorized_operations = groups::authorized_operations(context_.host, who_, id);
    }
    return out;
  }

  const Context& context_;
  const DescribeRequest& message_;
  sdk::Principal who_;
  std::string_view owner_;
  std::vector<std::string> texts_;
  std::deque<ConfiguredTopology> configured_;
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

}  // namespace muster::streams
