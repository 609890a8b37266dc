// A relay between a SteppedHost and fake brokers on loopback sockets, whose every byte the test
// writes.
#pragma once

#include "relay/apis.hpp"
#include "relay/relay.hpp"
#include "stepped_host.hpp"
#include "upstream.hpp"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <map>

#include <muster/protocol/request_header.hpp>

namespace muster::gateway {

template <class Message>
protocol::Buffer encoded(const Message& message, std::int16_t version) {
  protocol::Buffer body;
  protocol::encode(message, version, body);
  return body;
}

// A port that refuses connections until `listen` is called.
class FakeBroker {
 public:
  FakeBroker() : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0)) {
    sockaddr_in local{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
    socklen_t size = sizeof local;
    EXPECT_EQ(::bind(socket_.get(), reinterpret_cast<sockaddr*>(&local), size), 0);
    ::getsockname(socket_.get(), reinterpret_cast<sockaddr*>(&local), &size);
    port_ = ntohs(local.sin_port);
  }

  void listen(int backlog = 16) const { EXPECT_EQ(::listen(socket_.get(), backlog), 0); }
  client::Descriptor accept() const {
    return client::Descriptor(::accept4(socket_.get(), nullptr, nullptr, SOCK_NONBLOCK));
  }
  std::shared_ptr<client::BrokerAddress> address(std::int32_t node) const {
    const client::Address where{"127.0.0.1", port_};
    return std::make_shared<client::BrokerAddress>(node, where, client::resolve(where).value());
  }

 private:
  client::Descriptor socket_;
  std::uint16_t port_ = 0;
};

struct FakeUpstream : Upstream {
  std::shared_ptr<const client::BrokerAddress> address_of(std::int32_t node) override {
    if (node == client::any_node)
      return std::next(nodes.begin(), turn++ % std::ssize(nodes))->second;
    return nodes.contains(node) ? nodes[node] : nullptr;
  }
  void connect_failed(const client::BrokerAddress& address, std::string_view why) override {
    failures.emplace(address.node, why);
  }
  client::Liveness suspect(std::int32_t node) override { return liveness[node]; }
  bool uses_sasl() const override { return sasl; }
  bool has_peers() const override { return peers; }
  std::int64_t keep_alive_ms() const override { return keep_alive_interval_ms; }
  void saw_broker(std::int32_t node, std::string_view host, std::int32_t port) override {
    seen[node] = sdk::text(host, ":", port);
  }
  void topics_changed() override { ++topic_reports; }
  void after(std::chrono::milliseconds /*delay*/, std::move_only_function<void()> task) override {
    later = std::move(task);
  }
  // Clients' requests must never use the service principal.
  void call(std::int32_t /*node*/, client::ClusterCall /*call*/,
            client::CallDone /*done*/) override {
    ADD_FAILURE();
  }
  client::CallResult call_and_wait(std::int32_t /*node*/, client::ClusterCall /*call*/) override {
    throw std::logic_error("unexpected call");
  }
  void every(std::chrono::milliseconds /*period*/, std::function<void()> /*task*/) override {
    ADD_FAILURE();
  }

  std::map<std::int32_t, std::shared_ptr<client::BrokerAddress>> nodes;
  std::map<std::int32_t, client::Liveness> liveness;
  std::ptrdiff_t turn = 0;
  bool sasl = false;
  bool peers = false;
  std::int64_t keep_alive_interval_ms = longest_keep_alive_ms;
  std::map<std::int32_t, std::string> failures;
  std::map<std::int32_t, std::string> seen;
  int topic_reports = 0;
  std::move_only_function<void()> later;
};

// What the host got for one request. Lent memory is kept until `lent` is reset.
struct Outcome {
  enum class Kind : std::uint8_t { open, body, none, closed };

  Outcome() {
    table.struct_size = sizeof table;
    table.self = this;
    table.body = [](void* self, muster_bytes bytes) { static_cast<Outcome*>(self)->append(bytes); };
    table.parts = [](void* self, const muster_bytes* parts, std::uint32_t count,
                     muster_release release, void* owner) {
      for (const muster_bytes part : std::span(parts, count))
        static_cast<Outcome*>(self)->append(part);
      static_cast<Outcome*>(self)->lent.reset(owner, release);
    };
    table.none = [](void* self) { static_cast<Outcome*>(self)->kind = Kind::none; };
    table.close = [](void* self) { static_cast<Outcome*>(self)->kind = Kind::closed; };
    table.authenticated = [](void* self, muster_str principal, std::int64_t lifetime_ms) {
      static_cast<Outcome*>(self)->login = sdk::text(sdk::to_view(principal), " ", lifetime_ms);
    };
  }
  void append(muster_bytes bytes) {
    kind = Kind::body;
    body.insert(body.end(), bytes.data, bytes.data + bytes.size);
  }

  muster_answer table{};
  Kind kind = Kind::open;
  protocol::Buffer body;
  std::shared_ptr<void> lent;
  std::string login;
};

// The broker's end of one relayed connection. It runs the host's loop while it waits.
class BrokerEnd {
 public:
  struct Received {
    std::int16_t api_key = -1;  // -1 if the relay closed the connection or sent nothing
    std::int16_t version = 0;
    std::int32_t correlation_id = 0;
    std::optional<std::string> client_id{};
    protocol::Buffer body{};
  };

  BrokerEnd(SteppedHost& host, const FakeBroker& broker) : host_(host) {
    EXPECT_TRUE(host_.run_until([&] { return (socket_ = broker.accept()).get() >= 0; }));
    const int on = 1;
    ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  }

  Received receive() {
    const protocol::Buffer size = read(4);
    if (size.empty()) return {};
    const protocol::Buffer frame = read(protocol::Reader(size).read_uint32());
    const std::int16_t key = protocol::peek_request(frame).value().api_key;
    const auto request =
        protocol::split_request(frame, protocol::find_api(key)->first_flexible_version).value();
    return {key,
            request.header.request_api_version,
            request.header.correlation_id,
            std::optional<std::string>(request.header.client_id),
            {request.body.begin(), request.body.end()}};
  }
  static protocol::Buffer frame(const Received& request, protocol::Bytes body) {
    const std::int16_t header = protocol::response_header_version(
        request.api_key, protocol::find_api(request.api_key)->first_flexible_version,
        request.version);
    protocol::Buffer bytes;
    {
      protocol::Writer out(bytes);
      out.write_uint32(static_cast<std::uint32_t>(4 + header + body.size()));
      protocol::write_response_header(out, request.correlation_id, header);
      out.write_raw(body);
    }
    return bytes;
  }
  void respond(const Received& request, protocol::Bytes body) { write(frame(request, body)); }
  void write(protocol::Bytes bytes) {
    EXPECT_TRUE(host_.run_until([&] { return (bytes = write_some(bytes)).empty(); }));
    host_.settle();
  }
  // Returns what the socket did not take.
  protocol::Bytes write_some(protocol::Bytes bytes) const {
    const ssize_t sent = ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    return bytes.subspan(sent > 0 ? static_cast<std::size_t>(sent) : 0);
  }
  // Whether the connection is open and has nothing to read.
  bool is_quiet() const {
    host_.settle();
    pollfd one{socket_.get(), POLLIN, 0};
    return ::poll(&one, 1, 0) == 0;
  }
  bool is_closed() { return !is_quiet() && read(1).empty(); }
  void close() { socket_ = {}; }

 private:
  protocol::Buffer read(std::size_t size) {
    protocol::Buffer bytes(size);
    std::size_t have = 0;
    EXPECT_TRUE(host_.run_until([&] {
      const ssize_t got = ::recv(socket_.get(), bytes.data() + have, size - have, 0);
      if (got > 0) have += static_cast<std::size_t>(got);
      return have == size || got == 0 || (got < 0 && errno != EAGAIN);
    }));
    return have == size ? bytes : protocol::Buffer();
  }

  SteppedHost& host_;
  client::Descriptor socket_;
};

class RelayFixture : public ::testing::Test {
 protected:
  using Kind = Outcome::Kind;

  RelayFixture() {
    broker.listen();
    upstream.nodes[0] = broker.address(0);
    next.struct_size = sizeof next;
    next.connection = 1;
    next.listener = sdk::to_str("inner");
    next.client_id = sdk::to_str("app");
  }

  Outcome& send(std::int16_t api_key, std::int16_t version, protocol::Bytes body) {
    next.api_key = api_key;
    next.version = version;
    next.body = sdk::to_bytes(body);
    ++next.id;
    Outcome& outcome = outcomes.emplace_back();
    relay->handle(sdk::Request(&next), sdk::Answer(&outcome.table));
    return outcome;
  }
  template <class Request>
  Outcome& send(const Request& request, std::int16_t version) {
    return send(Request::api_key, version, encoded(request, version));
  }
  Kind finished(const Outcome& outcome) {
    host.run_until([&] { return outcome.kind != Kind::open; });
    return outcome.kind;
  }
  bool client_was_closed() {
    return host.run_until([&] { return !host.closed_connections.empty(); });
  }

  SteppedHost host;
  FakeBroker broker;  // node 0
  FakeUpstream upstream;
  muster_request next{};
  std::list<Outcome> outcomes;
  int acl_reports = 0;
  std::optional<Relay> relay{std::in_place, host.host(), upstream, [this] { ++acl_reports; }};
};

}  // namespace muster::gateway
