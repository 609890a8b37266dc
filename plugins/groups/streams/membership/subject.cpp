// Who a heartbeat comes from. [shard]
#include "membership/subject.hpp"

#include <common/member_tags.hpp>

#include <optional>

#include "membership/check_member.hpp"
#include "membership/restarts.hpp"

namespace muster::streams {
namespace {

void set_if_given(std::optional<std::string>& into, std::optional<std::string_view> given) {
  if (given) into = std::string(*given);
}

// The departed static member whose place is taken; NULL: nobody's is.
const std::string* replaced(const Group& group, const HeartbeatRequest& heartbeat,
                            const Member* sender) {
  if (sender == nullptr || heartbeat.member_epoch != join_epoch || !heartbeat.instance_id) {
    return nullptr;
  }
  if (sender->current.epoch != static_leave_epoch && classic_of(*sender) == nullptr) return nullptr;
  const std::string* holder = group.static_member(*heartbeat.instance_id);
  return holder != nullptr && group.find_member(*holder) == sender ? holder : nullptr;
}

}  // namespace

std::expected<Subject, Refusal> find_subject(const Context& context, const Group& group,
                                             const HeartbeatRequest& heartbeat,
                                             std::string_view client_id) {
  const std::string* predecessor = find_predecessor(group, heartbeat, client_id);
  if (heartbeat.member_epoch == join_epoch && predecessor == nullptr) {
    if (auto refusal = check_size(group, heartbeat, context.settings.max_size())) {
      return std::unexpected(std::move(*refusal));
    }
  }
  const auto sender = predecessor != nullptr
                          ? group.find_member(*predecessor)
                          : find_sender(group, heartbeat, context.settings.imitates_kafka());
  if (!sender) return std::unexpected(sender.error());
  Subject subject;
  subject.id = heartbeat.member_id;
  subject.is_new = *sender == nullptr;
  if (subject.is_new) return subject;
  subject.metadata = (*sender)->metadata.value_or(MemberMetadata{});
  subject.current = (*sender)->current;
  subject.replaces = predecessor != nullptr ? predecessor : replaced(group, heartbeat, *sender);
  if (subject.replaces == nullptr) {
    subject.offsets = (*sender)->offsets;
  } else {
    subject.current.epoch = join_epoch;
    subject.current.previous_epoch = join_epoch;
  }
  return subject;
}

void Subject::compare_tags(const Context& context, std::string_view group_id,
                           const MemberMetadata& after) {
  if (replaces == nullptr) return;
  is_retagged =
      groups::MemberTags(context.settings.member_tags(group_id)).differ(metadata, after) ||
      (metadata.client_tags != after.client_tags && !context.settings.imitates_kafka());
  if (!is_retagged) return;
  current = {};
  current.epoch = current.previous_epoch = join_epoch;
}

MemberMetadata updated(const MemberMetadata& before, const HeartbeatRequest& heartbeat,
                       const sdk::Request& request) {
  MemberMetadata after = before;
  set_if_given(after.instance_id, heartbeat.instance_id);
  set_if_given(after.rack_id, heartbeat.rack_id);
  if (heartbeat.rebalance_timeout_ms != -1) {
    after.rebalance_timeout_ms = heartbeat.rebalance_timeout_ms;
  }
  if (heartbeat.topology) after.topology_epoch = heartbeat.topology->epoch;
  if (heartbeat.process_id) after.process_id = *heartbeat.process_id;
  if (heartbeat.member_epoch == join_epoch) after.user_endpoint.reset();
  if (heartbeat.user_endpoint) {
    after.user_endpoint =
        UserEndpoint{std::string(heartbeat.user_endpoint->host), heartbeat.user_endpoint->port};
  }
  if (heartbeat.client_tags) {
    after.client_tags.clear();
    for (const auto& tag : *heartbeat.client_tags) {
      after.client_tags.insert_or_assign(std::string(tag.key), std::string(tag.value));
    }
  }
  after.client_id = request.client_id();
  after.client_host = request.client_host();
  after.classic.reset();
  return after;
}

bool wants_rebalance(const MemberMetadata& before, const MemberMetadata& after, bool by_instance) {
  if (!by_instance && after.classic && before.classic) {
    // The subscription of a classic member differs in every JoinGroup.
    MemberMetadata comparable = after;
    comparable.classic = before.classic;
    return comparable != before;
  }
  if (!by_instance) return after != before;
  return after.topology_epoch != before.topology_epoch || after.rack_id != before.rack_id ||
         after.client_tags != before.client_tags || after.process_id != before.process_id;
}

}  // namespace muster::streams
