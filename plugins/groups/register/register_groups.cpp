#include "register_groups.hpp"

#include <muster/protocol/coordinator_errors.hpp>
#include <muster/sdk/api_keys.hpp>
#include <muster/sdk/coordinator_metrics.hpp>
#include <muster/sdk/rollout.hpp>

#include "assignment.hpp"
#include "requests.hpp"

namespace muster::registration {

RegisterGroups::RegisterGroups(const sdk::Host& host, const sdk::Options& values)
    : host_(host), settings_(values) {
  sdk::move_api_key(host, ApiKeys{}.lookup, settings_.keys.lookup);
  sdk::move_api_key(host, ApiKeys{}.register_consumer, settings_.keys.register_consumer);
  sdk::move_api_key(host, ApiKeys{}.heartbeat, settings_.keys.heartbeat);
  sdk::declare_groups(host, "register",
                      {"Empty", "PreparingRebalance", "CompletingRebalance", "Stable"});
}

void RegisterGroups::route(const sdk::Request& request, sdk::RouteSink& out) const {
  if (request.api_key() == Describe::api_key) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "DescribeGroups needs the offsets plugin");
  }
  route_request(settings_.keys, request, out);
}

void RegisterGroups::join(const sdk::Request& request, sdk::Parts, sdk::BytesSink& out) const {
  out.write(refusal_of(settings_.keys, request, Error::invalid_request));
}

void RegisterGroups::refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view,
                            sdk::BytesSink& out) const {
  const Error error = protocol::to_coordinator_error(static_cast<Error>(kafka_error));
  out.write(refusal_of(settings_.keys, request, error));
}

void RegisterGroups::Shard::decide(const sdk::Request& request, sdk::Decision& out) const {
  if (request.api_key() == Describe::api_key) return describe(request, out);
  decide_request(context_, request, out);
}

void RegisterGroups::Shard::on_loaded(sdk::Decision& out) const {
  for (const auto& [id, group] : state_.groups()) {
    GroupChange change(context_, group, out);
    bool is_outdated = false;
    for (const auto& [consumer, member] : group.members) {
      if (member.consumer.admitted) {
        change.watch(consumer, member.consumer.timing);
      } else {  // it never learned its id, so it cannot return
        change.remove(consumer);
        is_outdated = true;
      }
    }
    for (const auto& [topic, count] : group.subscribers) {
      is_outdated = is_outdated || topic_changed(context_, group, topic);
    }
    if (is_outdated) {
      change.rebalance("metadata");
    } else {
      follow_selection(group, !sdk::assignors_differ(context_.host), out);
    }
  }
}

void RegisterGroups::Shard::on_timer(std::string_view key, sdk::Decision& out) const {
  if (sdk::take_prefix(key, selection_timer)) {
    const Group* group = state_.find(key);
    if (group == nullptr || group->is_rebalancing() || !selection_changed(context_, *group)) return;
    return GroupChange(context_, *group, out).rebalance("assignor-change");
  }
  const bool was_silent = sdk::take_prefix(key, silence_timer);
  if (!was_silent) sdk::take_prefix(key, deadline_timer);
  const auto [id, consumer] = sdk::parse_member_key(key).value();
  const Group* group = state_.find(id);
  const Member* member = group == nullptr ? nullptr : group->find(consumer);
  if (member == nullptr) return;
  context_.host.info("consumer is dead group=", id, " consumer=", consumer,
                     " generation=", group->header.generation,
                     was_silent ? " reason=no-heartbeat" : " reason=no-registration");
  if (member->presence.connection != 0) out.close_connection(member->presence.connection);
  GroupChange change(context_, *group, out);
  change.remove(consumer);
  change.rebalance("timeout");
}

void RegisterGroups::Shard::on_expired(std::uint64_t token, sdk::Decision& out) const {
  // This is rare enough to do without an index.
  for (const auto& [id, group] : state_.groups()) {
    for (const auto& [consumer, member] : group.members) {
      if (!member.presence.waiting || member.presence.token != token) continue;
      GroupChange change(context_, group, out);
      change.turn_away(consumer, Error::coordinator_not_available);
      return change.rebalance("timeout");
    }
  }
}

muster_code RegisterGroups::Shard::task_input(const sdk::Task& task, sdk::InputSink& out) const {
  return write_assignor_input(context_, task, out);
}

void RegisterGroups::Shard::on_task(const sdk::Task& task, const sdk::TaskResult& result,
                                    sdk::Decision& out) const {
  take_assignor_result(context_, task, result, out);
}

void RegisterGroups::Shard::on_metadata(const sdk::Metadata&, sdk::TopicChanges changes,
                                        sdk::Decision& out) const {
  std::set<std::string> outdated;
  for (const sdk::TopicChange change : changes) {
    for (const std::string& id : state_.groups_of_topic(change.name)) {
      const Group& group = owned(id);
      if (group.is_assigning() || topic_changed(context_, group, change.name)) outdated.insert(id);
    }
  }
  for (const std::string& id : outdated) {
    GroupChange(context_, owned(id), out).rebalance("metadata");
  }
}

// A consumer that lost its connection may still be reading, so it keeps its partitions until it is
// dead. Only one that cannot own any is removed at once.
void RegisterGroups::Shard::on_disconnect(std::uint64_t connection, sdk::Decision& out) const {
  for (const auto& [id, consumer] : state_.consumers_on(connection)) {
    const Group& group = owned(id);
    const Member& member = *group.find(consumer);
    GroupChange change(context_, group, out);
    if (!member.presence.waiting && !member.consumer.topics.empty()) {
      change.note(consumer, {});
      continue;
    }
    change.remove(consumer);
    if (group.is_rebalancing() || group.members.size() == 1) change.rebalance("leave");
  }
}

void RegisterGroups::Shard::on_reconfigured(std::string_view group, sdk::Decision& out) const {
  if (group.empty()) {
    const bool may_swap = !sdk::assignors_differ(context_.host);
    for (const auto& [id, each] : state_.groups()) follow_selection(each, may_swap, out);
  } else if (const Group* found = state_.find(group)) {
    follow_selection(*found, true, out);
  }
}

void RegisterGroups::Shard::follow_selection(const Group& group, bool may_swap,
                                             sdk::Decision& out) const {
  if (group.is_assigning()) {
    start_assignor(context_, group, out);
  } else if (may_swap && !group.is_rebalancing() && selection_changed(context_, group)) {
    out.timer(sdk::text(selection_timer, group.id), context_.shard.reserve_reassignment());
  }
}

const Group& RegisterGroups::Shard::owned(std::string_view group) const {
  const Group* found = state_.find(group);
  if (found != nullptr) return *found;
  throw sdk::Failure(MUSTER_INTERNAL, sdk::text("unknown register group '", group, "'"));
}

}  // namespace muster::registration
