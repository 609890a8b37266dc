#include "requests.hpp"

#include <muster/protocol/messages/find_coordinator_request.hpp>

#include <algorithm>

namespace muster::registration {
namespace {

constexpr std::int32_t max_topics = 10'000;
constexpr std::size_t max_topic_name_size = 249;
constexpr std::size_t max_consumer_host_size = 255;
// A request with the key of a group's configs is served before the offsets topic exists, and waits
// while the shard loads.
constexpr std::string_view group_resource = "32/";
constexpr std::string_view offsets_topic = "__consumer_offsets";

template <class Message>
std::optional<Message> parse(const sdk::Request& request) {
  return unpack<Message>(request.body(), request.version(), max_topics);
}

bool may(const Context& context, const sdk::Request& request, sdk::Operation operation,
         sdk::Resource type, std::string_view name) {
  return context.host.allowed({request.principal(), request.client_host()}, operation, type, name);
}

Error check_group_id(const Context& context, const sdk::Request& request, sdk::Operation operation,
                     std::string_view group) {
  if (!may(context, request, operation, sdk::Resource::group, group)) {
    return Error::group_authorization_failed;
  }
  return group.empty() ? Error::invalid_group_id : Error::none;
}

// Returns the id of the group's consumer that uses the request's connection, or null.
const std::string* consumer_on(const Context& context, const sdk::Request& request,
                               std::string_view group) {
  const auto& consumers = context.state.consumers_on(request.connection());
  const auto found = consumers.find(group);
  return found == consumers.end() ? nullptr : &found->second;
}

Error look_up(const Context& context, const sdk::Request& request, const LookupRequest& message,
              sdk::Decision& out) {
  const Error error = check_group_id(context, request, sdk::Operation::describe, message.group);
  if (error != Error::none) return error;
  if (!context.shard.metadata().by_name(offsets_topic)) {
    // The host creates the topic for a FindCoordinator request. As with Kafka, the client retries.
    Buffer body;
    protocol::encode(protocol::FindCoordinatorRequest{.key = message.group}, 0, body);
    out.call({request.id(), false, protocol::FindCoordinatorRequest::api_key, 0, body});
    return Error::coordinator_not_available;
  }
  const sdk::Endpoint endpoint = context.host.advertised(request.listener());
  const std::uint64_t epoch = context.host.owner("groups", context.shard.shard()).epoch;
  const Group* group = context.state.find(message.group);
  out.respond(pack(0, LookupResponse{0, context.host.node_id(), endpoint.host, endpoint.port,
                                     static_cast<std::int32_t>(epoch),
                                     group == nullptr ? 0 : group->header.generation}));
  return Error::none;
}

Error check_registration(const Context& context, const sdk::Request& request,
                         const RegisterRequest& message) {
  const Error error = check_group_id(context, request, sdk::Operation::read, message.group);
  if (error != Error::none) return error;
  const Settings& settings = context.settings;
  const Timing& timing = message.timing;
  if (!timing.is_valid() || timing.session_timeout_ms < settings.min_session_timeout_ms ||
      timing.session_timeout_ms > settings.max_session_timeout_ms ||
      timing.dead_after_ms() > settings.max_session_timeout_ms) {
    return Error::invalid_session_timeout;
  }
  if (message.consumer_host.size() > max_consumer_host_size) return Error::invalid_request;
  for (const std::string& topic : message.topics) {
    if (topic.empty() || topic.size() > max_topic_name_size) return Error::invalid_topic_exception;
    if (!may(context, request, sdk::Operation::describe, sdk::Resource::topic, topic)) {
      return Error::topic_authorization_failed;
    }
  }
  return request.owner().empty() ? Error::none : Error::inconsistent_group_protocol;
}

Error register_consumer(const Context& context, const sdk::Request& request,
                        RegisterRequest message, sdk::Decision& out) {
  if (request.version() == 0) {
    message.timing.frequency = context.settings.frequency;
    message.timing.threshold = context.settings.threshold;
  }
  if (const Error error = check_registration(context, request, message); error != Error::none) {
    return error;
  }
  Group fresh;
  fresh.id = message.group;
  const Group* found = context.state.find(message.group);
  const Group& group = found == nullptr ? fresh : *found;
  const std::string* known = consumer_on(context, request, group.id);
  if (known == nullptr && group.members.size() >= context.settings.max_size) {
    return Error::group_max_size_reached;
  }
  const std::string id =
      known != nullptr ? *known
                       : sdk::text(message.consumer_host, '-',
                                   protocol::Uuid{context.host.random_uuid().bytes}.to_string());
  std::ranges::sort(message.topics);
  message.topics.erase(std::ranges::unique(message.topics).begin(), message.topics.end());
  Consumer consumer = known == nullptr ? Consumer{} : group.find(id)->consumer;
  const bool is_unchanged = known != nullptr && consumer.topics == message.topics;
  consumer.host = message.consumer_host;
  consumer.client_id = request.client_id();
  consumer.client_host = request.client_host();
  consumer.timing = message.timing;
  consumer.topics = std::move(message.topics);

  GroupChange change(context, group, out);
  change.store(id, consumer);
  if (is_unchanged && !group.is_rebalancing()) {
    // The consumer may have missed its response, for example in a failover.
    change.renew(id, consumer.timing);
    out.respond(accepted_registration(group.id, group.header.generation, id, consumer.partitions));
  } else {
    change.park(id, request);
    change.rebalance(known == nullptr ? "join" : "member-change");
  }
  return Error::none;
}

Error heartbeat(const Context& context, const sdk::Request& request,
                const HeartbeatRequest& message, sdk::Decision& out) {
  Error error = check_group_id(context, request, sdk::Operation::read, message.group);
  if (error != Error::none) return error;
  const Group* group = context.state.find(message.group);
  if (group == nullptr) return Error::group_id_not_found;
  const Member* member = group->find(message.consumer);
  if (member == nullptr) return Error::unknown_member_id;

  GroupChange change(context, *group, out);
  if (member->presence.connection != request.connection()) {
    // With two consumers on a connection, one could register for the other and so give up
    // partitions that the other still reads.
    if (consumer_on(context, request, group->id) != nullptr) return Error::invalid_request;
    Presence moved = member->presence;
    moved.connection = request.connection();
    change.note(message.consumer, moved);
  }
  const Header& header = group->header;
  if (message.generation != header.generation && message.generation != header.assigned_generation) {
    error = Error::illegal_generation;
  } else {
    if (group->is_rebalancing()) error = Error::rebalance_in_progress;
    if (!member->presence.waiting) change.renew(message.consumer, member->consumer.timing);
  }
  out.respond(pack(
      0, HeartbeatResponse{group->id, header.generation, message.consumer, protocol::code(error)}));
  return Error::none;
}

}  // namespace

void route_request(const ApiKeys& keys, const sdk::Request& request, sdk::RouteSink& out) {
  if (request.api_key() == keys.heartbeat) {
    if (const auto message = parse<HeartbeatRequest>(request)) out.key(message->group);
  } else if (request.api_key() == keys.register_consumer) {
    if (const auto message = parse<RegisterRequest>(request)) out.key(message->group);
  } else if (const auto message = parse<LookupRequest>(request)) {
    out.part(sdk::Scope::resource, sdk::text(group_resource, message->group), request.body());
  }
}

Buffer refusal_of(const ApiKeys& keys, const sdk::Request& request, Error error) {
  if (request.api_key() == keys.heartbeat) {
    const auto message = parse<HeartbeatRequest>(request).value_or(HeartbeatRequest{});
    return pack(0, HeartbeatResponse{message.group, -1, message.consumer, protocol::code(error)});
  }
  if (request.api_key() == keys.register_consumer) {
    return refused_registration(unpack<std::string_view>(request.body()).value_or(""), error);
  }
  if (request.api_key() == keys.lookup) {
    return pack(0, LookupResponse{.error = protocol::code(error)});
  }
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "this protocol does not route this API key");
}

void decide_request(const Context& context, const sdk::Request& request, sdk::Decision& out) {
  const ApiKeys& keys = context.settings.keys;
  Error error = Error::none;
  if (request.api_key() == keys.heartbeat) {
    error = heartbeat(context, request, parse<HeartbeatRequest>(request).value(), out);
  } else if (request.api_key() == keys.register_consumer) {
    error = register_consumer(context, request, parse<RegisterRequest>(request).value(), out);
  } else {
    error = look_up(context, request, parse<LookupRequest>(request).value(), out);
  }
  if (error != Error::none) out.respond(refusal_of(keys, request, error));
}

}  // namespace muster::registration
