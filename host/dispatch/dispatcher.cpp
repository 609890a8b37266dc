#include "dispatch/dispatcher.hpp"

#include "dispatch/broker_answer.hpp"
#include "dispatch/configs_route.hpp"
#include "dispatch/fanout.hpp"
#include "dispatch/paced_parts.hpp"
#include "dispatch/request_limits.hpp"
#include "dispatch/slow_requests.hpp"
#include "runtime/guarded.hpp"
#include "runtime/permissions.hpp"
#include "runtime/shard_of.hpp"

#include <muster/protocol/apis.hpp>

namespace muster::host {
namespace {

// Kafka's config resource types: groups live in shards, topics in the broker.
constexpr std::string_view group_resource = "32/";
constexpr std::string_view topic_resource = "2/";

// What internal calls carry. Kafka lets only this client id write to internal topics.
constexpr std::string_view host_principal = MUSTER_HOST_PRINCIPAL;
constexpr std::string_view host_client_id = "__admin_client";
constexpr std::string_view relayed_client_id = "muster";

muster_request part_request(muster_request whole, const RoutePart& part) {
  whole.body = to_abi(Bytes(part.body));
  if (part.kind == RoutePart::Kind::keyed) whole.key = to_abi(std::string_view(part.key));
  return whole;
}

}  // namespace

std::string Dispatcher::add_space(Space& space) {
  spaces_.push_back({&space, std::make_unique<std::atomic<bool>>(false)});
  return apis_.add_space(space);
}

Space* Dispatcher::find_space(std::string_view name) const {
  for (const SpaceEntry& entry : spaces_) {
    if (entry.space->context().name == name) return entry.space;
  }
  return nullptr;
}

std::vector<Space*> Dispatcher::spaces() const {
  std::vector<Space*> all;
  all.reserve(spaces_.size());
  for (const SpaceEntry& entry : spaces_) all.push_back(entry.space);
  return all;
}

bool Dispatcher::ready(const Space& space) const {
  if (relays_) return true;
  for (const SpaceEntry& entry : spaces_) {
    if (entry.space == &space) return entry.ready->load(std::memory_order_acquire);
  }
  return false;
}

void Dispatcher::metadata_changed(const MetadataSnapshot& snapshot) {
  for (MirrorHint& hint : mirror_hints_) hint.metadata_changed(snapshot);
  for (SpaceEntry& entry : spaces_) {
    entry.ready->store(snapshot.by_name(entry.space->context().internal_topic) != nullptr,
                       std::memory_order_release);
  }
}

void Dispatcher::dispatch(const muster_request& request, ReplyTo to, TouchedShards* touched) {
  const ApiEntry* const api = apis_.find(request.api_key);
  if (api == nullptr) {
    to.deliver({AnswerKind::close, {}, {}});
    return;
  }
  if (api->protocols != nullptr && api->dropped.contains(request.version)) {
    return serve_dropped(request, std::move(to), touched);
  }
  for (MirrorHint& hint : mirror_hints_) hint.inspect(request);
  if (!admit(request, to)) return;
  if (api->built_in != BuiltIn::none) return serve_built_in(*api, request, std::move(to));
  if (api->protocols == nullptr && api->claim.scope == MUSTER_SCOPE_BROKER) {
    to_broker(request, std::move(to));
    return;
  }
  route({*api, request, std::move(to), touched});
}

bool Dispatcher::admit(const muster_request& request, const ReplyTo& to, std::uint32_t copies) {
  if (request.body.size <= unchecked_body_bytes || request.connection == 0) return true;
  const auto fits = check_request_limits(request, limits_, copies);
  if (fits) return true;
  const std::string& why = fits.error();
  log_limit(request, why);
  if (const auto response = invalid_request_response(request, why)) {
    to.body(*response);
  } else {
    to.deliver({AnswerKind::close, {}, {}});
  }
  return false;
}

void Dispatcher::log_limit(const muster_request& request, const std::string& why) {
  if (spaces_.empty()) return;
  const SpaceContext& context = spaces_.front().space->context();
  if (!limit_log_.allows(context.clock->monotonic_ms())) return;
  const protocol::ApiInfo* const api = protocol::find_api(request.api_key);
  const std::string name =
      api != nullptr ? std::string(api->name) : "API " + std::to_string(request.api_key);
  context.observer->log(
      MUSTER_LOG_WARN,
      "refused " + name + " from " + std::string(from_abi(request.client_host)) + ": " + why);
}

void Dispatcher::route(Passing whole) {
  const ApiEntry& api = whole.api;
  RouteParts routed(limits_);
  routed.frame(from_abi(whole.request.body));
  const muster_code code = guarded(site(creator_name(api), "route"), nullptr, [&]() -> muster_code {
    if (api.broker_creates()) {
      const Broker& broker = parts_.broker;
      if (!offers(broker.table, &muster_broker_v1::route)) return MUSTER_INTERNAL;
      return broker.table->route(broker.self, &whole.request, routed.sink());
    }
    const Protocol& creator = api.space->context().protocols->at(api.protocols->creator);
    return creator.table->route(creator.self, &whole.request, routed.sink());
  });
  if (code != MUSTER_OK) {
    whole.to.deliver({AnswerKind::close, {}, {}});
    return;
  }
  if (selection_ != nullptr && divert(whole, routed)) return;
  if (routed.whole()) {
    muster_request keyed = whole.request;
    keyed.key = to_abi(routed.key());
    Passing passing{api, keyed, std::move(whole.to), whole.touched};
    api.claim.scope == MUSTER_SCOPE_RESOURCE ? to_resource(std::move(passing))
                                             : to_group(std::move(passing));
    return;
  }
  if (!routed.exceeded().empty()) {
    log_limit(whole.request, routed.exceeded());
    refuse(whole, Error::invalid_request, routed.exceeded());
    return;
  }
  const bool single =
      routed.parts().size() == 1 && routed.parts().front().kind != RoutePart::Kind::every_shard;
  if (single) {
    to_part(whole, routed.parts().front(), whole.to);
  } else {
    fan_out(whole, routed.take_parts());
  }
}

void Dispatcher::fan_out(const Passing& whole, std::vector<RoutePart> routed) {
  const ApiEntry& api = whole.api;
  std::vector<std::pair<std::size_t, std::uint32_t>> all;  // index in `routed`, shard
  for (std::size_t at = 0; at < routed.size(); ++at) {
    const std::uint32_t copies =
        routed[at].kind == RoutePart::Kind::every_shard ? api.space->size() : 1;
    if (copies > 1 && !admit(part_request(whole.request, routed[at]), whole.to, copies)) return;
    for (std::uint32_t i = 0; i < copies; ++i) all.emplace_back(at, i);
  }
  const auto fold = [this, &api](const muster_request& request,
                                 const std::vector<muster_bytes>& parts,
                                 Buffer& out) { return join(api, request, parts, out); };
  const auto fanout =
      std::make_shared<Fanout>(whole.request, all.size(), fold, whole.to, executor_);
  if (all.empty()) return fanout->finish();
  // Only a client's list of keys is paced and limited. The number of shards is fixed, and a client
  // could not ask for fewer of them.
  const std::size_t count = all.size();
  const bool by_key = routed.front().kind == RoutePart::Kind::keyed;
  const bool paced = by_key && count > PacedParts::round_size && api.space != nullptr;
  // Later rounds run on any thread, so they must not write to the connection's state.
  if (paced && whole.touched != nullptr) {
    (*whole.touched)[api.space].assign(api.space->size(), true);
    if (router_ != nullptr) router_->connected(whole.request);
  }
  auto start = [this, &api, by_key, fanout, list = std::move(routed), order = std::move(all),
                touched = paced ? nullptr : whole.touched,
                why = std::string()](const ReplyTo& to, std::uint64_t response_bytes) mutable {
    const auto [at, shard] = order[to.slot];
    const Passing passing{api, fanout->request(), to, touched};
    if (list[at].kind == RoutePart::Kind::every_shard)
      return to_each_shard(passing, list[at], shard);
    const RoutePart part = std::move(list[at]);  // freed as the responses grow
    if (!by_key || response_bytes <= limits_.response_bytes) return to_part(passing, part, to);
    if (why.empty()) {
      why = "the response exceeds limits.response_bytes=" + std::to_string(limits_.response_bytes);
      log_limit(passing.request, why);
    }
    refuse({api, part_request(passing.request, part), to, touched}, Error::invalid_request, why);
  };
  Executor* const executor = paced ? api.space->context().executor : nullptr;
  std::make_shared<PacedParts>(count, std::move(start), fanout, executor)->start_round();
}

void Dispatcher::to_each_shard(const Passing& whole, const RoutePart& part, std::uint32_t shard) {
  muster_request copy = part_request(whole.request, part);
  copy.id = next_request_id();
  Passing passing{whole.api, copy, whole.to, whole.touched};
  if (!ready(*whole.api.space)) {
    refuse(passing, Error::not_coordinator, "the coordinator's topic does not exist");
  } else {
    to_shard(std::move(passing), *whole.api.space, shard);
  }
}

void Dispatcher::to_part(const Passing& whole, const RoutePart& part, const ReplyTo& to) {
  muster_request own = part_request(whole.request, part);
  own.id = next_request_id();
  Passing passing{whole.api, own, to, whole.touched};
  if (part.kind == RoutePart::Kind::shard) {
    Space* const space = find_space(part.key);
    if (space != nullptr && space == whole.api.space && part.shard < space->size()) {
      to_shard(std::move(passing), *space, part.shard);
    } else {
      refuse(passing, Error::not_coordinator, "the shard does not exist on this host");
    }
    return;
  }
  switch (part.scope) {
    case MUSTER_SCOPE_RESOURCE: to_resource(std::move(passing)); return;
    case MUSTER_SCOPE_TOPIC:
    case MUSTER_SCOPE_BROKER:
      if (whole.api.broker != nullptr) {
        to_broker(own, to);
      } else {
        refuse(passing, Error::invalid_request,
               "no broker plugin handles this part of the request");
      }
      return;
    default: to_group(std::move(passing));
  }
}

void Dispatcher::to_group(Passing keyed) {
  Space* const space = keyed.api.space;
  // The host's own readings need no topic, and tell an unknown group from an unavailable one.
  const auto only_reads = [&] {
    return space->context().protocols->at(keyed.api.protocols->creator).read != nullptr;
  };
  if (space == nullptr || !(ready(*space) || only_reads())) {
    refuse(keyed, Error::not_coordinator, "the coordinator's topic does not exist");
    return;
  }
  const std::uint32_t shard = shard_of(from_abi(keyed.request.key), space->size());
  to_shard(std::move(keyed), *space, shard);
}

void Dispatcher::to_resource(Passing keyed) {
  const std::string_view key = from_abi(keyed.request.key);
  const bool of_group = key.starts_with(group_resource);
  if (of_group && selection_ != nullptr && divert_config(keyed, key.substr(group_resource.size())))
    return;
  const bool of_topic = key.starts_with(topic_resource);
  const bool nobody_else = keyed.api.protocols == nullptr && !of_group;
  const bool relayed = relays_ && !of_group && key != no_resource_key;
  if (keyed.api.broker != nullptr && (of_topic || nobody_else || relayed)) {
    to_broker(keyed.request, std::move(keyed.to));
    return;
  }
  Space* const space = keyed.api.space;
  if (space == nullptr) {
    refuse(keyed, Error::invalid_request, "no plugin handles this resource type");
    return;
  }
  const std::uint32_t shard =
      of_group ? shard_of(key.substr(group_resource.size()), space->size()) : 0;
  to_shard(std::move(keyed), *space, shard);
}

void Dispatcher::to_shard(Passing keyed, Space& space, std::uint32_t shard) {
  if (keyed.request.client_certificate.size != 0) {
    muster_request without = keyed.request;
    without.client_certificate = {};
    return to_shard({keyed.api, without, std::move(keyed.to), keyed.touched}, space, shard);
  }
  if (!can_authorize(keyed.request)) {
    refuse(keyed, Error::coordinator_not_available, no_acls);
    return;
  }
  if (keyed.touched != nullptr) {
    std::vector<bool>& shards = (*keyed.touched)[&space];
    if (shards.empty()) shards.resize(space.size());
    shards[shard] = true;
  }
  if (router_ != nullptr) {
    router_->submit({space, shard, *keyed.api.protocols, keyed.touched != nullptr}, keyed.request,
                    std::move(keyed.to));
    return;
  }
  space.shard(shard).submit(keyed.request, *keyed.api.protocols, std::move(keyed.to));
}

const std::string& Dispatcher::creator_name(const ApiEntry& api) const {
  if (api.broker_creates()) return parts_.broker.name;
  return api.space->context().protocols->at(api.protocols->creator).name;
}

void Dispatcher::to_broker(const muster_request& request, ReplyTo to) {
  const Broker& broker = parts_.broker;
  auto* const answer = new BrokerAnswer(std::move(to));
  const PluginCall running(blocking_site(broker.name, "handle"));
  broker.table->handle(broker.self, &request, answer->table());
}

void Dispatcher::refuse(const Passing& passing, Error error, std::string_view why) {
  const ApiEntry& api = passing.api;
  const muster_request& request = passing.request;
  BytesCollector body;
  const muster_code code =
      guarded(site(creator_name(api), "refuse"), nullptr, [&]() -> muster_code {
        const Inquiry::Scope lenient(nullptr);
        if (!api.broker_creates()) {
          const Protocol& creator = api.space->context().protocols->at(api.protocols->creator);
          return creator.table->refuse(creator.self, &request, code_of(error), to_abi(why),
                                       body.sink());
        }
        const Broker& broker = parts_.broker;
        if (!offers(broker.table, &muster_broker_v1::refuse)) return MUSTER_INTERNAL;
        return broker.table->refuse(broker.self, &request, code_of(error), to_abi(why),
                                    body.sink());
      });
  if (code == MUSTER_OK) {
    passing.to.body(body.buffer());
  } else {
    passing.to.deliver({AnswerKind::close, {}, {}});
  }
}

bool Dispatcher::join(const ApiEntry& api, const muster_request& request,
                      const std::vector<muster_bytes>& parts, Buffer& out) const {
  BytesCollector body;
  const auto count = static_cast<std::uint32_t>(parts.size());
  const muster_code code = guarded(site(creator_name(api), "join"), nullptr, [&]() -> muster_code {
    if (!api.broker_creates()) {
      const Protocol& creator = api.space->context().protocols->at(api.protocols->creator);
      if (!offers(creator.table, &muster_group_protocol_v1::join)) return MUSTER_INTERNAL;
      return creator.table->join(creator.self, &request, parts.data(), count, body.sink());
    }
    const Broker& broker = parts_.broker;
    if (!offers(broker.table, &muster_broker_v1::join)) return MUSTER_INTERNAL;
    return broker.table->join(broker.self, &request, parts.data(), count, body.sink());
  });
  out = std::move(body.buffer());
  return code == MUSTER_OK;
}

muster_request Dispatcher::request_of(const InternalCall& call) const {
  muster_request request{};
  request.struct_size = sizeof request;
  request.api_key = call.api_key;
  request.version = call.version;
  request.body = to_abi(Bytes(call.body));
  request.id = next_request_id();
  const auto or_host = [](const std::string& given, std::string_view own) {
    return to_abi(given.empty() ? own : std::string_view(given));
  };
  request.principal = or_host(call.principal, host_principal);
  request.client_id = or_host(call.client_id, relays_ ? relayed_client_id : host_client_id);
  request.client_host = or_host(call.client_host, "/127.0.0.1");
  request.listener = to_abi(std::string_view());
  request.node = call.node;
  return request;
}

void Dispatcher::call(InternalCall call, ReplyTo to) {
  const ApiEntry* const api = apis_.find(call.api_key);
  // A relay's calls keep their order, and a shard moves a large request by itself.
  const bool may_move = executor_ != nullptr && api != nullptr && !relays_;
  const auto lane = may_move ? slow_lane_of(*api, request_of(call), false) : std::nullopt;
  if (!lane) return call_here(call, std::move(to));
  executor_->post_slow(*lane, [this, kept = std::move(call), reply = std::move(to)]() mutable {
    call_here(kept, std::move(reply));
  });
}

void Dispatcher::call_here(const InternalCall& call, ReplyTo to) {
  const muster_request request = request_of(call);
  if (call.to_broker && parts_.broker.table != nullptr) return to_broker(request, std::move(to));
  const ApiEntry* const api = apis_.find(call.api_key);
  if (api == nullptr || call.version < api->claim.min || call.version > api->claim.max) {
    to.deliver({AnswerKind::close, {}, {}});
    return;
  }
  if (call.api_key == protocol::api::find_coordinator && is_handle(call.principal)) {
    return find_coordinator_for(request, std::move(to));
  }
  dispatch(request, std::move(to));
}

void Dispatcher::close_connection(std::uint64_t connection) {
  if (router_ != nullptr && router_->close_remote(connection)) return;
  if (parts_.close_connection) parts_.close_connection(connection);
}

void Dispatcher::each_touched(const TouchedShards& touched,
                              const std::function<void(Shard&)>& tell) const {
  for (const SpaceEntry& entry : spaces_) {
    const auto found = touched.find(entry.space);
    if (found == touched.end()) continue;
    for (std::uint32_t i = 0; i < found->second.size(); ++i) {
      if (found->second[i]) tell(entry.space->shard(i));
    }
  }
}

void Dispatcher::release_heartbeat(std::uint64_t connection, const TouchedShards& touched) {
  if (router_ != nullptr) router_->release_heartbeat(connection);
  each_touched(touched, [&](Shard& shard) { shard.release_heartbeat(connection); });
}

void Dispatcher::disconnected(std::uint64_t connection, const TouchedShards& touched,
                              ClosedBy closed_by) {
  if (router_ != nullptr) router_->disconnected(connection, closed_by);
  each_touched(touched, [&](Shard& shard) { shard.disconnected(connection, closed_by); });
  if (parts_.broker.table != nullptr && offers(parts_.broker.table, &muster_broker_v1::gone)) {
    const PluginCall running(blocking_site(parts_.broker.name, "gone"));
    parts_.broker.table->gone(parts_.broker.self, connection);
  }
}

}  // namespace muster::host
