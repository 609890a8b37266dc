// Hosts with two shards and scripted protocols, on a network that delivers when the test says so.
#pragma once

#include "dispatch/cluster/router.hpp"
#include "dispatch/dispatcher.hpp"
#include "runtime/shard_of.hpp"
#include "support/error_text.hpp"
#include "support/manual_store.hpp"
#include "support/manual_world.hpp"
#include "support/script_protocol.hpp"
#include "support/space_context.hpp"

#include <muster/protocol/types.hpp>

#include <gtest/gtest.h>

namespace muster::testing {

class FakeNetwork : public host::PeerNetwork {
 public:
  struct End : host::PeerLink {
    explicit End(FakeNetwork& its_network) : network(its_network) {}

    void send(host::Buffer message) override {
      if (network.rewrite) network.rewrite(message);
      if (is_closed || network.drops) return;
      network.events.emplace_back([this, bytes = std::move(message)] {
        if (other != nullptr && other->handler) other->handler->received(bytes);
      });
    }
    void close() override {
      if (std::exchange(is_closed, true)) return;
      network.events.emplace_back([this] {
        finish({false, "closed"});
        if (other != nullptr) other->finish({false, "reset"});
      });
    }
    [[nodiscard]] std::size_t unsent_bytes() const override { return unsent; }
    void finish(const host::LinkEnd& how) {
      is_closed = true;
      if (const auto last = std::exchange(handler, nullptr)) last->ended(how);
    }

    FakeNetwork& network;
    std::shared_ptr<host::LinkHandler> handler;
    End* other = nullptr;
    std::string address;  // empty at the accepting end
    std::size_t unsent = 0;
    bool is_closed = false;
  };

  ~FakeNetwork() override {
    for (const auto& end : ends) end->handler.reset();
  }

  std::shared_ptr<host::PeerLink> dial(const std::string& address,
                                       std::shared_ptr<host::LinkHandler> handler) override {
    const auto near = ends.emplace_back(std::make_shared<End>(*this));
    near->handler = std::move(handler);
    near->address = address;
    events.emplace_back([this, near] {
      const auto listener = listeners.find(near->address);
      if (listener == listeners.end()) return near->finish({true, "connection refused"});
      const auto far = ends.emplace_back(std::make_shared<End>(*this));
      far->other = near.get();
      near->other = far.get();
      far->handler = listener->second->accept(far);
    });
    return near;
  }

  // The dialling ends, in the order of their lanes.
  [[nodiscard]] std::vector<End*> open_to(std::string_view address) const {
    std::vector<End*> open;
    for (const auto& end : ends) {
      if (end->address == address && !end->is_closed) open.push_back(end.get());
    }
    return open;
  }
  void run() {
    for (; !events.empty(); events.pop_front()) events.front()();
  }

  std::map<std::string, host::Router*> listeners;
  std::vector<std::shared_ptr<End>> ends;
  std::deque<host::Task> events;
  std::function<void(host::Buffer&)> rewrite;
  bool drops = false;
};

// Returns a group id of the shard.
inline std::string group_in(std::uint32_t shard) {
  std::string group = "g";
  while (host::shard_of(group, 2) != shard) ++group[0];
  return group;
}

class LinkedHost {
 public:
  static constexpr std::int16_t group_api = 900;
  static constexpr std::int16_t config_api = 901;
  static constexpr std::int16_t records_api = 78;
  static constexpr std::int16_t join_api = 11;
  static constexpr std::uint64_t first_remote_id = 1000;

  LinkedHost(host::RouterParts parts, FakeNetwork& network, ManualClock& its_clock)
      : clock(its_clock) {
    authorize.self = this;
    authorize.allowed = [](void* self, muster_str, muster_str, std::int32_t operation,
                           std::int32_t resource, muster_str) -> std::int32_t {
      return static_cast<LinkedHost*>(self)->allowed == std::pair(operation, resource) ? 1 : 0;
    };
    EXPECT_EQ(protocols.add({"groups", groups.table(), &groups}), "");
    EXPECT_EQ(protocols.add({"configs", configs.table(), &configs}), "");
    EXPECT_EQ(protocols.add({"records", records.table(), &records}), "");
    EXPECT_EQ(protocols.add({"joins", joins.table(), &joins}), "");
    host::SpaceContext context = space_context(*this);
    context.shard_count = 2;
    context.authorize = &authorize;
    context.store = store.table();
    space.emplace(std::move(context));
    EXPECT_EQ(caller.add_space(*space), "");
    caller.on_describe_hosts([](const muster_request&,
                                const host::ReplyTo& to) { to.body(protocol::as_bytes("hosts")); },
                             &authorize);
    EXPECT_EQ(muster::testing::error_text(caller.finish()), "");
    parts.dispatcher = &caller;
    parts.network = &network;
    parts.clock = &clock;
    parts.observer = &observer;
    parts.next_connection_id = [this] { return remote_ids++; };
    parts.unreachable = [this](std::string_view id) { unreachable.emplace_back(id); };
    router.emplace(std::move(parts));
  }

  static muster_broker_v1 relaying_broker() {
    muster_broker_v1 table{};
    table.struct_size = sizeof table;
    table.flags = MUSTER_BROKER_RELAYS;
    table.acls_ready = [](void* self) -> std::int32_t {
      return static_cast<LinkedHost*>(self)->has_acls ? 1 : 0;
    };
    return table;
  }

  // Each character is a host's id and address. '-' is no owner.
  void assign(std::uint64_t generation, std::string_view hosts, std::string_view owners,
              std::string_view unlinked = {}) {
    std::deque<muster_peer> peers;
    std::vector<const muster_peer*> list;
    for (const char& id : hosts) {
      const auto flags = unlinked.contains(id) ? MUSTER_PEER_LEAVING | MUSTER_PEER_UNLINKED : 0;
      peers.push_back({sizeof(muster_peer), flags, {&id, 1}, {&id, 1}, {}, {}});
      list.push_back(&peers.back());
    }
    const std::int32_t indexes[] = {static_cast<std::int32_t>(hosts.find(owners[0])),
                                    static_cast<std::int32_t>(hosts.find(owners[1]))};
    router->assigned({sizeof(muster_ownership),
                      {"groups", 6},
                      generation,
                      list.data(),
                      static_cast<std::uint32_t>(list.size()),
                      indexes,
                      2});
  }
  void load(std::uint32_t shard, std::uint64_t epoch) {
    space->shard(shard).gained(epoch);
    executor.settle();
  }
  std::uint64_t send_body(const std::string& body, std::uint64_t connection, std::int16_t api) {
    muster_request request{};
    request.struct_size = sizeof request;
    request.api_key = api;
    request.version = version;
    request.id = ++ids;
    request.connection = connection;
    request.principal = host::to_abi(std::string_view(principal));
    request.claimed_principal = host::to_abi(std::string_view(claimed_principal));
    request.body = host::to_abi(host::Bytes(protocol::as_bytes(body)));
    caller.dispatch(request, {answers, request.id}, &touched[connection]);
    return request.id;
  }
  std::uint64_t send(std::uint32_t shard, const std::string& script, std::uint64_t connection = 1,
                     std::int16_t api = group_api) {
    return send_body(group_in(shard) + "\n" + script, connection, api);
  }
  void disconnect(std::uint64_t connection) {
    caller.disconnected(connection, touched[connection]);
  }
  [[nodiscard]] std::string response(std::uint64_t slot) const { return answers->of(slot); }

  ManualClock& clock;
  ScriptProtocol groups{{0x4000, group_api}};
  ScriptProtocol configs{{0x4001, config_api, true, MUSTER_SCOPE_RESOURCE}};
  ScriptProtocol records{{0x4002, records_api}};
  ScriptProtocol joins{{0x4003, join_api}};
  ManualExecutor executor;
  ManualStore store;
  RecordingObserver observer;
  host::Verdicts verdicts{clock, observer};
  host::Metadata metadata;
  host::AssignorSet assignors;
  host::ProtocolSet protocols;
  muster_broker_v1 broker = relaying_broker();
  muster_authorize_v1 authorize{};
  std::pair<std::int32_t, std::int32_t> allowed;  // operation and resource type
  bool has_acls = true;
  std::string principal, claimed_principal;
  std::int16_t version = 0;
  std::atomic<std::uint64_t> ids{0};
  std::uint64_t remote_ids = first_remote_id;
  std::vector<std::uint64_t> closed;
  std::vector<std::string> unreachable;
  std::map<std::uint64_t, host::TouchedShards> touched;
  std::shared_ptr<Answers> answers = std::make_shared<Answers>();
  host::Dispatcher caller{{{"gateway", &broker, this},
                           &metadata,
                           &ids,
                           nullptr,
                           nullptr,
                           [this](std::uint64_t connection) { closed.push_back(connection); },
                           &verdicts}};
  std::optional<host::Space> space;
  std::optional<host::Router> router;
};

}  // namespace muster::testing
