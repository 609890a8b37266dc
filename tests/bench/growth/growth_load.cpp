// Runs one workload at SIZE and at ten times SIZE, and prints for each operation the server's CPU
// time per item at both sizes and their ratio. The server must be empty.
#include <chrono>
#include <cstdio>
#include <ctime>
#include <functional>
#include <iostream>
#include <map>
#include <thread>

#include "client/setting_up.hpp"
#include "growth/requests.hpp"

namespace muster::bench {
namespace {

using Name = const std::string&;
using Names = std::span<const std::string>;
using Operation = std::function<void(Name)>;

class Growth {
 public:
  Growth(const std::string& host, std::uint16_t port, int pid) : connection_(host, port) {
    if (clock_getcpuclockid(pid, &clock_) != 0) throw std::runtime_error("no such server process");
    create_topic(connection_, "source", 1);
    find_coordinator(connection_, "group");
  }

  void run(std::string_view workload, int size) {
    const std::map<std::string_view, void (Growth::*)()> workloads{
        {"topics", &Growth::topics},
        {"topologies", &Growth::topologies},
        {"groups", &Growth::groups},
        {"members", &Growth::members},
        {"offsets", &Growth::offsets}};
    if (!workloads.contains(workload)) throw std::runtime_error("no such workload");
    previous_size_ = names_.size();
    size_ = size;
    while (std::ssize(names_) < size) names_.push_back("item-" + std::to_string(names_.size()));
    static_cast<void>(settled_cpu_us());
    (this->*workloads.at(workload))();
  }

 private:
  // The names that this size adds to the previous one, and the last tenth of all names.
  Names added() const { return Names(names_).subspan(previous_size_); }
  Names sample() const { return Names(names_).last(names_.size() / 10); }

  double cpu_us() const {
    timespec time{};
    if (clock_gettime(clock_, &time) != 0) throw std::runtime_error("the server has exited");
    return static_cast<double>(time.tv_sec) * 1e6 + static_cast<double>(time.tv_nsec) / 1e3;
  }

  // Waits until the server is idle, because shards and assignors go on working after a response.
  double settled_cpu_us() const {
    constexpr double idle_us = 1000;
    for (;;) {
      const double before = cpu_us();
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
      if (cpu_us() - before < idle_us) return before;
    }
  }

  void measure(const std::string& label, Names names, const Operation& operation,
               int items_each = 1) {
    const double before = settled_cpu_us();
    for (Name name : names) operation(name);
    const double cost =
        (settled_cpu_us() - before) / static_cast<double>(names.size()) / items_each;
    const auto [small, is_first] = small_costs_.emplace(label, cost);
    if (is_first) return;
    std::printf("%-48s %9.1f %9.1f %6.1f\n", label.c_str(), small->second, cost,
                cost / small->second);
  }

  // Measures a few requests that each carry all items.
  void measure_wide(const std::string& label, const Operation& operation) {
    measure(label, added().first(3), operation, size_);
  }

  static Subtopologies reading(Name topic) {
    Subtopologies topology(1);
    topology[0].subtopology_id = "0";
    topology[0].source_topics = {topic};
    return topology;
  }

  void topics() {
    const auto create = [&](Name name) { send_.create_topics({&name, 1}); };
    send_.create_topics(added().first(added().size() - sample().size()));
    measure("topics: create", sample(), create);
    measure("topics: add a partition", sample(), [&](Name name) { send_.grow_topic(name); });
    measure("topics: configure", sample(), [&](Name name) { send_.configure_topic(name); });
    measure("topics: delete and create again", sample(), [&](Name name) {
      send_.delete_topic(name);
      create(name);
    });
    measure("topics: delete", sample(), [&](Name name) { send_.delete_topic(name); });
    send_.create_topics(sample());
  }

  void topologies() {
    send_.create_topics(added());
    std::map<std::string, Subtopologies> shapes;
    const auto add = [&](const char* shape, Name id) -> auto& {
      auto& subtopology = shapes[shape].emplace_back();
      subtopology.subtopology_id = id;
      return subtopology;
    };
    const std::string source = "source";
    shapes["chain"] = shapes["fan-out"] = reading(source);
    shapes["chain"][0].repartition_sink_topics = {names_.back()};
    for (std::size_t i = 0; i < names_.size(); ++i) {
      Name name = names_[i];
      auto& link = add("chain", name);
      link.repartition_source_topics.emplace_back().name = name;
      if (i > 0) link.repartition_sink_topics = {names_[i - 1]};
      shapes["fan-out"][0].repartition_sink_topics.push_back(name);
      add("fan-out", name).repartition_source_topics.emplace_back().name = name;
      auto& stateful = add("stateful", name);
      stateful.source_topics = {source};
      stateful.state_changelog_topics.emplace_back().name = name;
      auto& joined = add("copartitioned", name);
      joined.repartition_source_topics.push_back({name, 1, 0, {}});
      joined.copartition_groups.emplace_back().repartition_source_topics = {0};
    }
    for (const auto& shape : shapes) {
      measure_wide("subtopologies: two joins, " + shape.first, [&](Name name) {
        send_.join_streams(shape.first + name, "first", shape.second);
        send_.join_streams(shape.first + name, "second", shape.second);
      });
    }
  }

  void groups() {
    send_.create_topics(added());
    measure("groups: first commit", added(), [&](Name name) { send_.commit(name, name, 1); });
    measure("groups: configure", added(), [&](Name name) {
      configure_group(connection_, name, {{"consumer.session.timeout.ms", "60000"}});
    });
    measure("groups: new consumer group", added(),
            [&](Name name) { send_.join_consumer(name, "member", name); });
    measure("groups: new share group", added(),
            [&](Name name) { send_.join_share("share-" + name, "member", name); });
    measure("groups: new streams group", added(),
            [&](Name name) { send_.join_streams("streams-" + name, "member", reading(name)); });
    measure("groups: delete the topic of three groups", sample(),
            [&](Name name) { send_.delete_topic(name); });
  }

  void members() {
    const std::string source = "source";
    measure("members: join a consumer group", added(),
            [&](Name name) { send_.join_consumer("consumer", name, source); });
    measure("members: join a streams group", added(),
            [&](Name name) { send_.join_streams("streams", name, reading(source)); });
  }

  void offsets() {
    Name topic = names_.back();
    create_topic(connection_, topic, size_);
    measure_wide("offsets: commit", [&](Name group) { send_.commit(group, topic, size_); });
    measure_wide("offsets: delete", [&](Name group) { send_.delete_offsets(group, topic, size_); });
  }

  KafkaConnection connection_;
  Requests send_{connection_};
  clockid_t clock_{};
  int size_ = 0;
  std::size_t previous_size_ = 0;
  std::vector<std::string> names_;
  std::map<std::string, double> small_costs_;
};

}  // namespace
}  // namespace muster::bench

int main(int argc, char** argv) {
  if (argc != 6) {
    std::cerr << "usage: growth_load HOST PORT SERVER_PID topics|topologies|groups|members|offsets "
                 "SIZE\n";
    return 2;
  }
  try {
    const int size = std::stoi(argv[5]);
    // One CreateTopics request may create 10,000 partitions.
    if (size < 10 || size > 1000) throw std::runtime_error("SIZE must be between 10 and 1000");
    muster::bench::Growth growth(argv[1], static_cast<std::uint16_t>(std::stoi(argv[2])),
                                 std::stoi(argv[3]));
    growth.run(argv[4], size);
    growth.run(argv[4], 10 * size);
  } catch (const std::exception& error) {
    std::cerr << "growth_load: " << error.what() << "\n";
    return 1;
  }
  return 0;
}
