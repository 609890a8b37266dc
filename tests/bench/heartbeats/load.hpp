// Steady heartbeats of one group protocol's members against a server: members join, are brought to
// their targets, then only say that they are there. A Protocol is its Member, whose bring_to_target
// and steady speak for it; its Request, Response and version. Load tools only; one thread.
#pragma once

#include "client/lane.hpp"
#include "client/setting_up.hpp"

#include <chrono>
#include <cstdio>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace muster::bench {

struct Setting {
  std::string host;
  std::uint16_t port;
  int pid;
  int connections, members, groups, in_flight;
  double warm_seconds, seconds;
  std::vector<int> other_pids = {};  // whose CPU time is added
};

// Errors of a coordinator that is not ready yet: loading, not available, not this one.
inline bool is_to_be_retried(std::int16_t error) { return error >= 14 && error <= 16; }

template <class Protocol>
class Load {
 public:
  explicit Load(Setting setting) : setting_(std::move(setting)) {}

  // The echo server has no topics or groups to create.
  void prepare(bool is_echo = false);
  void settle();
  // With `in_flight` 0, the members follow the interval that the server hands out.
  void run(double seconds, bool measure);
  void report();
  // After `prepare`.
  [[nodiscard]] const std::string& topic() const { return topic_; }
  [[nodiscard]] const std::vector<std::string>& groups() const { return groups_; }

 private:
  using Member = typename Protocol::Member;
  // Of one lane.
  struct Turn {
    std::vector<std::size_t> members;
    std::size_t next = 0;
  };

  void send_some(std::size_t lane, int count);
  int take_answers(Lane& lane);
  void run_paced(double seconds);
  [[nodiscard]] double server_cpu_seconds() const;

  Setting setting_;
  std::string topic_ = fresh("bench-");
  std::vector<std::string> groups_;
  std::vector<Member> members_;
  std::vector<Lane> lanes_;
  std::vector<Turn> turns_;
  bool measuring_ = false;
  std::uint64_t beats_ = 0;
  std::int32_t interval_ms_ = 5000;
  double took_ = 0;
  double cpu_ = 0;
  Latencies latencies_;
};

template <class Protocol>
void Load<Protocol>::prepare(bool is_echo) {
  KafkaConnection control(setting_.host, setting_.port);
  if (!is_echo) create_topic(control, topic_, setting_.members / setting_.groups);
  for (int g = 0; g < setting_.groups; ++g) {
    const std::string group = groups_.emplace_back(fresh("group-"));
    if (!is_echo) find_coordinator(control, group);
    for (int m = 0; m < setting_.members / setting_.groups; ++m) {
      members_.emplace_back(group, fresh("member-"), topic_);
    }
  }
  for (int i = 0; i < setting_.connections; ++i) lanes_.emplace_back(setting_.host, setting_.port);
  turns_.resize(lanes_.size());
  for (std::size_t i = 0; i < members_.size(); ++i) turns_[i % turns_.size()].members.push_back(i);
}

template <class Protocol>
void Load<Protocol>::settle() {
  // Two quiet rounds in a row, longer apart than Kafka's assignment interval.
  for (int quiet = 0, rounds = 0; quiet < 2; ++rounds) {
    if (rounds > 200) throw std::runtime_error("the groups do not settle");
    bool same = true;
    for (std::size_t lane = 0; lane < lanes_.size(); ++lane) {
      for (const std::size_t i : turns_[lane].members) {
        same = members_[i].bring_to_target(lanes_[lane].connection()) && same;
      }
    }
    quiet = same ? quiet + 1 : 0;
    std::this_thread::sleep_for(std::chrono::milliseconds(same ? 1200 : 50));
  }
}

template <class Protocol>
void Load<Protocol>::send_some(std::size_t lane, int count) {
  protocol::Buffer out;
  Turn& turn = turns_[lane];
  for (int i = 0; i < count; ++i) {
    const Member& member = members_[turn.members[turn.next++ % turn.members.size()]];
    lanes_[lane].connection().frame(member.steady(), Protocol::version, out);
  }
  lanes_[lane].send(out, count);
}

template <class Protocol>
int Load<Protocol>::take_answers(Lane& lane) {
  const auto now = Clock::now();
  return lane.receive([&](protocol::Bytes frame, Clock::time_point sent) {
    const auto response =
        protocol::decode<typename Protocol::Response>(frame.subspan(5), Protocol::version);
    if (!response) throw std::runtime_error("a heartbeat's response is malformed");
    if (response->error_code != 0) {
      throw std::runtime_error("a heartbeat was refused with error " +
                               std::to_string(response->error_code) + ": " +
                               std::string(response->error_message.value_or("")));
    }
    interval_ms_ = response->heartbeat_interval_ms;
    if (measuring_) latencies_.add(sent, now);
  });
}

template <class Protocol>
double Load<Protocol>::server_cpu_seconds() const {
  double sum = cpu_seconds(setting_.pid);
  for (const int pid : setting_.other_pids) sum += cpu_seconds(pid);
  return sum;
}

template <class Protocol>
void Load<Protocol>::run_paced(double seconds) {
  const auto start = Clock::now();
  double due = 0, before = 0;
  for (std::size_t next = 0; before < seconds; next = (next + 1) % lanes_.size()) {
    if (due < 1 || next == 0) {
      poll_lanes(lanes_, [&](std::size_t lane) {
        beats_ += static_cast<std::uint64_t>(take_answers(lanes_[lane]));
      });
      if (due < 1) std::this_thread::sleep_for(std::chrono::milliseconds(2));
      const double now = seconds_since(start);
      due += (now - std::exchange(before, now)) * setting_.members * 1000 / interval_ms_;
    }
    if (due < 1 || before >= seconds) continue;
    send_some(next, 1);
    --due;
  }
}

template <class Protocol>
void Load<Protocol>::run(double seconds, bool measure) {
  measuring_ = measure;
  latencies_ = {};
  const double cpu_before = server_cpu_seconds();
  const auto start = Clock::now();
  beats_ = 0;
  if (setting_.in_flight == 0) {
    run_paced(seconds);
  } else {
    for (std::size_t i = 0; i < lanes_.size(); ++i) send_some(i, setting_.in_flight);
  }
  poll_lanes(lanes_, [&](std::size_t lane) {
    const int answers = take_answers(lanes_[lane]);
    beats_ += static_cast<std::uint64_t>(answers);
    if (answers != 0 && seconds_since(start) < seconds) send_some(lane, answers);
  });
  took_ = seconds_since(start);
  cpu_ = server_cpu_seconds() - cpu_before;
}

template <class Protocol>
void Load<Protocol>::report() {
  std::printf(
      "{\"connections\":%d,\"members\":%d,\"in_flight\":%d,\"heartbeats\":%llu,\"per_second\":%.0f,"
      "\"server_cpu_us_per_heartbeat\":%.3f,\"p50_us\":%u,\"p99_us\":%u,\"interval_ms\":%d,"
      "\"cores\":%.3f}\n",
      setting_.connections, setting_.members, setting_.in_flight,
      static_cast<unsigned long long>(beats_), static_cast<double>(beats_) / took_,
      cpu_ * 1e6 / static_cast<double>(beats_), latencies_.percentile_us(0.5),
      latencies_.percentile_us(0.99), interval_ms_, cpu_ / took_);
}

}  // namespace muster::bench
