// What Kafka's own APIs see of a register group: the facet, and DescribeGroups. [shard]
#include <muster/protocol/messages/consumer_protocol_assignment.hpp>
#include <muster/protocol/messages/consumer_protocol_subscription.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/sdk/report.hpp>

#include <algorithm>

#include "register_groups.hpp"

namespace muster::registration {
namespace {

// During a rebalance, a consumer commits with the generation that it holds until it registers.
Error check_committer(const Group& group, const Member* member, const sdk::Commit& commit) {
  if (commit.epoch() < 0 && group.members.empty()) return Error::none;
  if (member == nullptr) return Error::unknown_member_id;
  if (commit.epoch() != group.header.assigned_generation) return Error::illegal_generation;
  return member->presence.waiting ? Error::rebalance_in_progress : Error::none;
}

bool owns(const Group& group, const Member& member, const sdk::TopicPartition& partition) {
  const auto numbers = member.consumer.partitions.find(partition.topic);
  const auto shape = group.header.topics.find(partition.topic);
  return numbers != member.consumer.partitions.end() && shape != group.header.topics.end() &&
         (partition.topic_id.is_zero() || partition.topic_id.bytes == shape->second.id.bytes) &&
         std::ranges::binary_search(numbers->second, partition.partition);
}

Buffer subscription_of(const Consumer& consumer) {
  protocol::ConsumerProtocolSubscription subscription;
  subscription.topics.assign(consumer.topics.begin(), consumer.topics.end());
  return protocol::encode_value(subscription, 0);
}

Buffer assignment_of(const Member& member) {
  protocol::ConsumerProtocolAssignment assignment;
  if (!member.presence.waiting) {
    for (const auto& [topic, numbers] : member.consumer.partitions) {
      assignment.assigned_partitions.push_back({topic, numbers});
    }
  }
  return protocol::encode_value(assignment, 0);
}

sdk::Blocker not_registered(const sdk::ShardHost& shard, const Group& group, std::string_view id,
                            std::span<const std::string_view> waiting) {
  const auto due_ms = [&](std::string_view timer) {
    std::string key(timer);
    sdk::append_key(key, {group.id, id});
    return shard.timer_due_ms(key);
  };
  const Consumer& consumer = group.find(id)->consumer;
  sdk::Blocker out{.member = id,
                   .client_id = consumer.client_id,
                   .reason = sdk::Blocker::Reason::not_joined,
                   .waiting = waiting,
                   .deadline_ms = due_ms(deadline_timer),
                   .session_deadline_ms = due_ms(silence_timer)};
  for (const auto& [topic, numbers] : consumer.partitions) {
    for (const std::int32_t number : numbers) out.holds.push_back({topic, number});
  }
  return out;
}

}  // namespace

// The host passes one group at a time. Members are in the format of classic consumers, which
// existing tools can read.
void RegisterGroups::Shard::describe(const sdk::Request& request, sdk::Decision& out) const {
  const auto message = protocol::decode<Describe>(request.body(), request.version()).value();
  const Group& group = owned(request.key());
  const auto may = [&](sdk::Operation operation) {
    return context_.host.allowed({request.principal(), request.client_host()}, operation,
                                 sdk::Resource::group, group.id);
  };
  protocol::DescribeGroupsResponse::DescribedGroup described{.group_id = group.id};
  std::vector<Buffer> borrowed;
  borrowed.reserve(2 * group.members.size());
  if (may(sdk::Operation::describe)) {
    described.group_state = group.state();
    described.protocol_type = "consumer";
    described.protocol_data = group.header.assignor;
    for (const auto& [id, member] : group.members) {
      described.members.push_back({id, std::nullopt, member.consumer.client_id,
                                   member.consumer.client_host,
                                   borrowed.emplace_back(subscription_of(member.consumer)),
                                   borrowed.emplace_back(assignment_of(member))});
    }
    if (message.include_authorized_operations) {
      using sdk::Operation;
      described.authorized_operations = 0;
      for (const auto operation : {Operation::read, Operation::remove, Operation::describe,
                                   Operation::describe_configs, Operation::alter_configs}) {
        if (may(operation)) described.authorized_operations |= 1 << static_cast<int>(operation);
      }
    }
  } else {
    described.error_code = protocol::code(Error::group_authorization_failed);
  }
  protocol::DescribeGroupsResponse response;
  response.groups.assign(message.groups.size(), described);
  Buffer body;
  protocol::encode(response, request.version(), body);
  out.respond_owned(std::move(body));
}

void RegisterGroups::Shard::describe_listed(std::string_view group, sdk::ListedSink& out) const {
  out.listed("register", "consumer", owned(group).state());
}

void RegisterGroups::Shard::check_commit(const sdk::Commit& commit, std::span<std::int16_t> errors,
                                         sdk::Decision&) const {
  const Group& group = owned(commit.group());
  const Member* member = group.find(commit.member());
  const Error error = check_committer(group, member, commit);
  for (std::size_t i = 0; i < errors.size(); ++i) {
    const bool is_foreign =
        error == Error::none && member != nullptr && !owns(group, *member, commit.partitions()[i]);
    errors[i] = protocol::code(is_foreign ? Error::illegal_generation : error);
  }
}

bool RegisterGroups::Shard::subscribes(std::string_view group, std::string_view topic) const {
  return owned(group).subscribers.contains(topic);
}

std::int16_t RegisterGroups::Shard::remove(std::string_view group, sdk::Decision& out) const {
  if (!owned(group).members.empty()) return protocol::code(Error::non_empty_group);
  out.tombstone(key_of(KeyType::header, group));
  return 0;
}

sdk::Expiry RegisterGroups::Shard::expires(std::string_view group) const {
  using When = sdk::Expiry::When;
  const Group& found = owned(group);
  if (found.members.empty()) return {When::from_time, found.header.assigned_at_ms, false};
  if (found.is_rebalancing()) return {};
  return {When::from_commit, 0, true};
}

void RegisterGroups::Shard::export_group(std::string_view, sdk::Decision&, sdk::RecordSink&) const {
  throw sdk::Failure(MUSTER_UNAVAILABLE, "a register group cannot be converted to another type");
}

void RegisterGroups::Shard::report(std::string_view group, sdk::BytesSink& out) const {
  const Group& found = owned(group);
  const Header& header = found.header;
  sdk::Report report(found.members.size(), header.generation, header.assigned_generation);
  sdk::JsonWriter& json = report.json();
  json.field("generation", header.generation);
  json.field("assigned_generation", header.assigned_generation);
  json.field("consumers", found.members.size()).field("waiting", found.waiting);
  std::vector<std::string_view> late;
  std::vector<std::string_view> waiting;
  if (found.is_rebalancing()) {
    for (const auto& [id, member] : found.members) {
      (member.presence.waiting ? waiting : late).emplace_back(id);
    }
  }
  report.blockers(late.size(), [&](std::size_t at) {
    return not_registered(context_.shard, found, late[at], waiting);
  });
  report.write(out);
}

}  // namespace muster::registration
