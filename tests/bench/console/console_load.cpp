// Fills an empty host with groups, and then measures steady heartbeats in rounds.
//
//   console_load PORT SERVER_PID SILENT_GROUPS MEMBERS GROUPS
//
// Each silent group has one member and offsets of four partitions. MEMBERS in GROUPS other groups
// heartbeat. The tool prints the id of one of these groups when all are stable. For each number on
// its standard input, it then heartbeats that many seconds and prints a JSON line.
#include "growth/requests.hpp"
#include "heartbeats/consumer_member.hpp"

#include <future>
#include <iostream>

namespace muster::bench {
namespace {

constexpr int heartbeat_connections = 50;
constexpr int filling_connections = 8;
constexpr int silent_topics = 100;
constexpr int silent_partitions = 4;

std::string silent_topic(int number) { return "topic-" + std::to_string(number % silent_topics); }

void add_silent_groups(const Setting& setting, int count) {
  if (count == 0) return;
  KafkaConnection control(setting.host, setting.port);
  for (int i = 0; i < silent_topics; ++i) {
    create_topic(control, silent_topic(i), silent_partitions);
    produce_when_led(control, silent_topic(i), i % silent_partitions, random_batch(1 + i, 10));
  }
  const auto fill = [&](int first) {
    KafkaConnection connection(setting.host, setting.port);
    Requests requests(connection);
    for (int i = first; i < count; i += filling_connections) {
      const std::string group = "team-" + std::to_string(i % 97) + ".service-" + std::to_string(i);
      requests.commit(group, silent_topic(i), silent_partitions);
      requests.join_consumer(group, "member", silent_topic(i));
    }
  };
  std::vector<std::future<void>> fillers;
  fillers.reserve(filling_connections);
  for (int i = 0; i < filling_connections; ++i) {
    fillers.push_back(std::async(std::launch::async, fill, i));
  }
  for (auto& filler : fillers) filler.get();
}

void serve_rounds(const Setting& setting, int silent_groups) {
  Load<ConsumerProtocol> load(setting);
  load.prepare();
  add_silent_groups(setting, silent_groups);
  KafkaConnection control(setting.host, setting.port);
  const int partitions = setting.members / setting.groups;
  for (int i = 0; i < std::min(partitions, 100); ++i) {
    produce_when_led(control, load.topic(), i, random_batch(1 + i, 10));
  }
  for (const std::string& group : load.groups()) {
    Requests(control).commit(group, load.topic(), partitions);
  }
  load.settle();
  load.run(1, false);
  std::cout << load.groups().front() << '\n' << std::flush;
  for (double seconds = 0; std::cin >> seconds;) {
    load.run(seconds, true);
    load.report();
    std::fflush(stdout);
  }
}

}  // namespace
}  // namespace muster::bench

int main(int argc, char** argv) {
  if (argc != 6) {
    std::cerr << "usage: console_load PORT SERVER_PID SILENT_GROUPS MEMBERS GROUPS\n";
    return 2;
  }
  try {
    const auto number = [argv](int at) { return std::stoi(argv[at]); };
    muster::bench::serve_rounds(
        {"127.0.0.1", static_cast<std::uint16_t>(number(1)), number(2),
         muster::bench::heartbeat_connections, number(4), number(5), 1, 0, 0},
        number(3));
  } catch (const std::exception& error) {
    std::cerr << "console_load: " << error.what() << "\n";
    return 1;
  }
  return 0;
}
