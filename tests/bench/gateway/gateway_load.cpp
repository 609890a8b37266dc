// Compares three paths to one broker on loopback: direct, through HAProxy and through Muster.
//
//   gateway_load BROKER_PORT HAPROXY_PORT HAPROXY_PID MUSTER_PORT MUSTER_PID MEGABYTES CLIENTS
//   [tls|groups]
//
// The paths take turns in short rounds, so that a change in the machine's load affects them alike.
#include "client/lane.hpp"
#include "client/setting_up.hpp"
#include "heartbeats/consumer_member.hpp"

#include <array>
#include <csignal>
#include <cstdio>
#include <ctime>
#include <exception>
#include <thread>

#include <muster/protocol/messages/delete_topics_request.hpp>
#include <muster/protocol/messages/delete_topics_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/produce_response.hpp>

namespace muster::bench {
namespace {

constexpr const char* loopback = "127.0.0.1";
constexpr int rounds = 10;
// This version can carry addresses, so the gateway must look through each response.
constexpr std::int16_t fetch_version = 16;

struct Path {
  std::uint16_t port = 0;
  int pid = 0;  // of the proxy, or 0
  bool tls = false;
};
using Paths = std::array<Path, 3>;  // direct, HAProxy, Muster
using Figures = std::array<double, 3>;

// Unlike /proc/PID/stat, this clock does not count in ticks.
double cpu_ms(int pid) {
  if (pid == 0) return 0;
  clockid_t clock{};
  timespec time{};
  if (::clock_getcpuclockid(pid, &clock) != 0 || ::clock_gettime(clock, &time) != 0) {
    throw std::runtime_error("cannot read the CPU time of a proxy");
  }
  return static_cast<double>(time.tv_sec) * 1e3 + static_cast<double>(time.tv_nsec) / 1e6;
}

// A request frame that can be sent any number of times.
struct Exchange {
  protocol::Buffer frame;
  bool is_fetch = false;
  std::size_t produced_bytes = 0;

  // Returns the bytes of records that the exchange has moved, and throws if it failed.
  [[nodiscard]] std::size_t check(protocol::Bytes response) const {
    const protocol::Bytes body = response.subspan(5);
    if (!is_fetch) {
      const auto produced = read_answer<protocol::ProduceResponse>(body, produce_version);
      if (produced.responses.at(0).partition_responses.at(0).error_code == 0) return produced_bytes;
      throw std::runtime_error("a produce request was refused");
    }
    const auto fetched = read_answer<protocol::FetchResponse>(body, fetch_version);
    const auto& records = fetched.responses.at(0).partitions.at(0).records;
    if (!records || records->empty()) throw std::runtime_error("a fetch returned no records");
    return records->size();
  }
  void run(KafkaConnection& connection) const {
    connection.send_all(frame);
    (void)check(connection.receive());
  }
};

// A topic of one partition that starts with 2 MiB in batches of 1 KiB.
class Topic {
 public:
  explicit Topic(const Path& path) : control_(loopback, path.port, path.tls) {
    create_topic(control_, name_, 1);
    const protocol::Buffer batch = random_batch(1);
    for (int i = 0; i < 2048; ++i) produce_when_led(control_, name_, 0, batch);
    protocol::Buffer response;
    const protocol::MetadataRequest request{.topics = {{{.name = name_}}}};
    id_ = control_.ask<protocol::MetadataResponse>(request, 12, response).topics.at(0).topic_id;
  }

  Exchange produce(int kib) {
    const protocol::Buffer batch = random_batch(kib);
    Exchange made{{}, false, batch.size()};
    control_.frame(produce_request(name_, 0, batch), produce_version, made.frame);
    return made;
  }
  Exchange fetch(int kib) {
    protocol::FetchRequest request;
    request.topics.push_back({.topic_id = id_, .partitions = {{.partition_max_bytes = kib << 10}}});
    Exchange made{{}, true};
    control_.frame(request, fetch_version, made.frame);
    return made;
  }
  void remove() {
    protocol::Buffer response;
    control_.ask<protocol::DeleteTopicsResponse>(
        protocol::DeleteTopicsRequest{.topic_names = {name_}, .timeout_ms = 30'000}, 5, response);
  }

 private:
  KafkaConnection control_;
  std::string name_ = fresh("gateway-");
  protocol::Uuid id_;
};

void compare_latency(const Paths& paths, const std::string& what, const auto& exchange) {
  std::vector<KafkaConnection> connections;
  connections.reserve(paths.size());
  for (const Path& path : paths) connections.emplace_back(loopback, path.port, path.tls);
  std::array<std::vector<double>, 3> samples;
  for (int round = 0; round < 10 * rounds; ++round) {
    for (std::size_t path = 0; path < paths.size(); ++path) {
      for (int i = 0; i < 100; ++i) {
        const auto start = Clock::now();
        exchange.run(connections[path]);
        samples.at(path).push_back(seconds_since(start) * 1e6);
      }
    }
  }
  Figures us{};
  for (std::size_t path = 0; path < paths.size(); ++path) {
    std::ranges::sort(samples.at(path));
    us.at(path) = samples.at(path)[samples.at(path).size() / 2];
  }
  std::printf(
      "median latency, %s: direct %.1f us, HAProxy adds %.1f us, Muster adds %.1f us (%.2f times "
      "HAProxy)\n",
      what.c_str(), us[0], us[1] - us[0], us[2] - us[0], (us[2] - us[0]) / (us[1] - us[0]));
}

// A member's heartbeat or commit.
struct GroupExchange {
  static constexpr std::int16_t commit_version = 9;
  bool is_commit = false;
  protocol::Buffer frame{};

  void run(KafkaConnection& connection) const {
    connection.send_all(frame);
    const protocol::Buffer response = connection.receive();
    const protocol::Bytes body = protocol::Bytes(response).subspan(5);
    const std::int16_t error =
        is_commit
            ? read_answer<protocol::OffsetCommitResponse>(body, commit_version)
                  .topics.at(0)
                  .partitions.at(0)
                  .error_code
            : read_answer<ConsumerProtocol::Response>(body, ConsumerProtocol::version).error_code;
    if (error != 0) throw std::runtime_error("a member got error " + std::to_string(error));
  }
};

// The member joins at the broker, so even an opted-in group stays there.
void compare_groups(const Paths& paths) {
  KafkaConnection direct(loopback, paths[0].port, false);
  KafkaConnection relayed(loopback, paths[2].port, false);
  for (const char* kind : {"relayed-", "opted-in-"}) {
    const std::string name = fresh(kind);
    create_topic(direct, name, 1);
    find_coordinator(direct, name);
    ConsumerProtocol::Member member(name, "member", name);
    for (KafkaConnection* connection : {&direct, &relayed}) {
      while (!member.bring_to_target(*connection))
        std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
    GroupExchange heartbeat;
    direct.frame(member.steady(), ConsumerProtocol::version, heartbeat.frame);
    compare_latency(paths, std::string(kind) + "group heartbeat", heartbeat);

    protocol::OffsetCommitRequest request{
        .group_id = name,
        .generation_id_or_member_epoch = member.steady().member_epoch,
        .member_id = "member"};
    request.topics.push_back({.name = name, .partitions = {{.committed_offset = 1}}});
    GroupExchange commit{true};
    direct.frame(request, GroupExchange::commit_version, commit.frame);
    compare_latency(paths, std::string(kind) + "group commit", commit);
  }
}

// Four clients move `bytes`. As in Kafka's clients, a producer has five requests in flight and a
// consumer one. Returns how much was moved.
double move_bytes(std::vector<Lane>& lanes, const Exchange& exchange, double bytes) {
  for (Lane& lane : lanes) {
    for (int i = 0; i < (exchange.is_fetch ? 1 : 5); ++i) lane.send(exchange.frame);
  }
  double moved = 0;
  poll_lanes(lanes, [&](std::size_t index) {
    int responses = lanes[index].receive([&](protocol::Bytes response, Clock::time_point) {
      moved += static_cast<double>(exchange.check(response));
    });
    for (; responses > 0 && moved < bytes; --responses) lanes[index].send(exchange.frame);
  });
  return moved;
}

void compare_cpu(const Paths& paths, bool is_fetch, int kib, double megabytes) {
  Topic topic(paths[0]);
  const Exchange exchange = is_fetch ? topic.fetch(kib) : topic.produce(kib);
  std::array<std::vector<Lane>, 3> lanes;
  Figures gb{};
  Figures seconds{};
  Figures cpu{};
  for (int round = 0; round < rounds; ++round) {
    for (std::size_t path = 0; path < paths.size(); ++path) {
      while (lanes.at(path).size() < 4) {
        lanes.at(path).emplace_back(loopback, paths.at(path).port, paths.at(path).tls);
      }
      const auto start = Clock::now();
      const double before = cpu_ms(paths.at(path).pid);
      gb.at(path) += move_bytes(lanes.at(path), exchange, megabytes * 1e6 / rounds) / 1e9;
      cpu.at(path) += cpu_ms(paths.at(path).pid) - before;
      seconds.at(path) += seconds_since(start);
    }
  }
  topic.remove();
  std::printf(
      "CPU per GB, %s of %d KiB: HAProxy %.0f ms, Muster %.0f ms (%.2f times HAProxy); "
      "GB/s: direct %.2f, HAProxy %.2f, Muster %.2f\n",
      is_fetch ? "fetch" : "produce", kib, cpu[1] / gb[1], cpu[2] / gb[2],
      cpu[2] / gb[2] / (cpu[1] / gb[1]), gb[0] / seconds[0], gb[1] / seconds[1],
      gb[2] / seconds[2]);
}

// Each client has moved enough data to fill any buffer that a proxy might keep for it.
double resident_with_clients(const Path& path, Topic& topic, int clients) {
  const Exchange produce = topic.produce(32);
  const Exchange fetch = topic.fetch(128);
  std::vector<KafkaConnection> connections;
  connections.reserve(static_cast<std::size_t>(clients));
  for (int i = 0; i < clients; ++i) {
    produce.run(connections.emplace_back(loopback, path.port, path.tls));
    fetch.run(connections.back());
  }
  return resident_mb(path.pid);
}

// Ten clients ask for 500 MiB each, and read one response a second. Returns the peak growth.
double growth_with_slow_readers(const Path& path, const Exchange& fetch) {
  const double before = resident_mb(path.pid);
  std::vector<KafkaConnection> readers;
  while (readers.size() < 10) {
    readers.emplace_back(loopback, path.port, path.tls);
    for (int i = 0; i < 500; ++i) readers.back().send_all(fetch.frame);
  }
  double peak = before;
  for (int second = 0; second < 4; ++second) {
    std::this_thread::sleep_for(std::chrono::seconds(1));
    peak = std::max(peak, resident_mb(path.pid));
    for (KafkaConnection& reader : readers) (void)fetch.check(reader.receive());
  }
  return peak - before;
}

void compare(const Paths& paths, double megabytes, int clients) {
  Topic topic(paths[0]);
  // This comes first, while the proxies have no freed memory to reuse.
  const double haproxy_growth = growth_with_slow_readers(paths[1], topic.fetch(1024));
  std::printf("memory for 10 slow readers: HAProxy %.1f MB, Muster %.1f MB\n", haproxy_growth,
              growth_with_slow_readers(paths[2], topic.fetch(1024)));
  compare_latency(paths, "produce of 1 KiB", topic.produce(1));
  compare_latency(paths, "fetch of 1 KiB", topic.fetch(1));
  for (const bool is_fetch : {false, true}) {
    for (const int kib : {16, 1000}) compare_cpu(paths, is_fetch, kib, megabytes);
  }
  const double haproxy_resident = resident_with_clients(paths[1], topic, clients);
  std::printf("resident with %d clients: HAProxy %.0f MB, Muster %.0f MB\n", clients,
              haproxy_resident, resident_with_clients(paths[2], topic, clients));
  topic.remove();
}

}  // namespace
}  // namespace muster::bench

int main(int argc, char** argv) try {
  const bool tls = argc == 9 && std::string_view(argv[8]) == "tls";
  const bool groups = argc == 9 && std::string_view(argv[8]) == "groups";
  if (argc != 8 && !tls && !groups)
    throw std::runtime_error("wrong arguments; run tests/bench/gateway.sh");
  std::signal(SIGPIPE, SIG_IGN);
  const auto port = [argv](int index) {
    return static_cast<std::uint16_t>(std::stoi(argv[index]));
  };
  const muster::bench::Paths paths{
      {{port(1), 0, tls}, {port(2), std::stoi(argv[3]), tls}, {port(4), std::stoi(argv[5]), tls}}};
  groups ? muster::bench::compare_groups(paths)
         : muster::bench::compare(paths, std::stod(argv[6]), std::stoi(argv[7]));
  return 0;
} catch (const std::exception& failure) {
  std::fprintf(stderr, "gateway_load: %s\n", failure.what());
  return 1;
}
