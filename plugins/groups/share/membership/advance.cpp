// The last step of a heartbeat. [shard]
#include "membership/advance.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>
#include <vector>

#include "membership/answer.hpp"

namespace muster::share {
namespace {

// What the member subscribes of it: the target may be older than its subscription.
groups::Partitions subscribed_of(const Draft& draft, const MemberMetadata& metadata,
                                 const groups::Partitions& target) {
  const sdk::Metadata topics = draft.context.metadata();
  groups::Partitions out;
  groups::Partitions room;
  groups::each_topic(
      std::span(groups::steered_target(draft.steering(), topics, target, room)),
      [&](const groups::TopicId& id, std::span<const groups::TopicPartition> of) {
        const auto topic = topics.by_id(id.as<sdk::Uuid>());
        if (topic && std::ranges::binary_search(metadata.names(), topic->name(), std::less<>())) {
          out.insert(out.end(), of.begin(), of.end());
        }
      });
  return out;
}

}  // namespace

CurrentAssignment advance(Draft& draft, const Advance& step) {
  CurrentAssignment next = step.current;
  if (!step.group_changed && next.is_reconciled_to(step.target_epoch)) return next;
  if (step.target_epoch != next.epoch) {
    next.state = MemberState::stable;
    next.previous_epoch = next.epoch;
    next.epoch = step.target_epoch;
    next.assigned = subscribed_of(draft, step.metadata, step.target);
  } else if (step.group_changed) {
    next.assigned = subscribed_of(draft, step.metadata, step.target);
  }
  if (next != step.current) draft.records.current(step.member_id, next);
  return next;
}

void answer_waiting(Draft& draft, std::uint64_t token) {
  const Group& group = draft.group;
  const WaitingHeartbeat& waiting = group.waiting.at(token);
  protocol::Buffer body;
  const Member* member = group.find_member(waiting.member_id);
  if (member == nullptr) {
    encode(groups::Refusal{protocol::Error::unknown_member_id,
                           sdk::text("Member ", waiting.member_id, " is not a member of group ",
                                     draft.group_id, ".")},
           waiting.version, body);
    return draft.complete(token, std::move(body));
  }
  CurrentAssignment next = member->current;
  // A later heartbeat came, or one has moved it on.
  const bool is_outdated = member->current.epoch != waiting.member_epoch;
  if (!is_outdated) {
    next = advance(draft,
                   {waiting.member_id, member->metadata, member->current, draft.assignment_epoch(),
                    draft.target_of(waiting.member_id), waiting.group_changed});
  }
  const bool wants_assignment =
      waiting.wants_assignment || is_outdated || next.assigned != member->current.assigned;
  encode(
      HeartbeatAnswer{waiting.member_id, next.epoch,
                      draft.context.settings.timing().heartbeat_interval_ms(draft.group_id, token),
                      wants_assignment ? &next.assigned : nullptr},
      waiting.version, body);
  draft.complete(token, std::move(body));
}

}  // namespace muster::share
