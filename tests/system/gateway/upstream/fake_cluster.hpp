// A Kafka cluster of several brokers on loopback, with the API versions of Kafka 3.9. It knows just
// enough to route by, and a test scripts the rest.
#pragma once

#include <condition_variable>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <thread>

#include <client/socket.hpp>
#include <muster/protocol/codec.hpp>

namespace muster::testing {

class FakeCluster {
 public:
  struct Partition {
    std::int32_t leader = 0;
    std::vector<std::int32_t> replicas{};
    std::string records{};
    std::int32_t epoch = 0;
  };
  struct Topic {
    protocol::Uuid id;
    std::vector<Partition> partitions;
    bool hidden = false;  // by an ACL
  };
  struct Seen {
    std::int32_t node;
    std::int16_t api_key, version;
    int connection;
    std::string client_id;
  };
  using Configs = std::map<std::string, std::string>;
  struct State {
    std::string id = "fake-cluster";
    std::map<std::string, Topic, std::less<>> topics;
    std::map<std::int32_t, std::string> racks;
    std::map<std::int32_t, Configs> configs;
    std::set<std::int32_t> fenced;                           // left out of Metadata responses
    std::map<std::int32_t, std::uint16_t> advertised_ports;  // in place of the true ones
    std::int32_t coordinator = 1;
    std::map<std::int16_t, std::int16_t> newest;  // by API key
    std::string password;                         // if set, the listeners use SASL PLAIN
    std::int64_t session_ms = 0;
    // Requests of these (node, API) pairs wait until the pair is removed, or close the connection.
    std::set<std::pair<std::int32_t, std::int16_t>> held, dropped;
    // As in Kafka, connection n is served by the thread n % network_threads.
    int network_threads = 1;
    std::set<int> stalled_threads;
    std::map<std::string, std::int32_t, std::less<>> throttle_ms;  // by client id
    std::vector<Seen> seen;
    std::int32_t longest_fetch_wait_ms = 0;
    int expired_sessions = 0;

    [[nodiscard]] int count(std::int16_t api_key, std::int32_t node = -1) const;
  };

  explicit FakeCluster(const std::vector<std::int32_t>& nodes = {1, 2, 3});
  ~FakeCluster();

  [[nodiscard]] client::Address address(std::int32_t node);
  [[nodiscard]] std::string bootstrap() { return address(brokers_.begin()->first).text(); }
  // A stopped broker refuses connections. It keeps its port for `start`.
  void stop(std::int32_t node);
  void start(std::int32_t node);

  void change(const std::function<void(State&)>& edit);
  [[nodiscard]] State state();
  // Returns false if `holds` is still false after ten seconds.
  [[nodiscard]] bool await(const std::function<bool(const State&)>& holds);

 private:
  struct Broker {
    client::Descriptor listener;
    std::uint16_t port = 0;
    bool up = false;
    std::thread acceptor;
    std::list<client::Descriptor> sockets;
    std::vector<std::thread> threads;
  };
  struct Session;

  void serve(std::int32_t node, int socket, int connection);

  std::mutex mutex_;  // guards all that follows
  std::condition_variable changed_;
  State state_;
  std::map<std::int32_t, Broker> brokers_;
  int connections_ = 0;
};

protocol::Uuid fake_topic_id(std::uint8_t number);

}  // namespace muster::testing
