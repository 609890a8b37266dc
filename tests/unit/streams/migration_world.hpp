// The classic and streams plugins side by side, as in one shard, and models of Kafka Streams
// threads of both protocols that use their group "g". Tests only.
#pragma once

#include <muster/protocol/messages/join_group_response.hpp>

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>

#include <common/assignment_info.hpp>
#include "assignment/tasks.hpp"
#include "streams_rig.hpp"

namespace muster::streams {

// Tasks 0:0 to 0:2 read "words" and the shorter "extra". Tasks 1:0 to 1:2 read "repartition", which
// sorts between the two, and have state.
const Topology& migrating_topology();

struct AppThread {
  enum class Phase { must_join, joining, must_sync, syncing, stable };

  std::string name;  // its host, and its instance id if it is static
  bool is_classic = true;
  bool is_static = false;
  SubscriptionInfo info;
  Names topics{"extra", "repartition", "words"};
  // Changes the encoded SubscriptionInfo.
  std::function<void(protocol::Buffer&)> alter_user_data;

  std::string member_id;
  std::int32_t epoch = 0;         // or generation
  std::int32_t commit_epoch = 0;  // of the assignment that it runs
  TasksByRole tasks;
  std::map<std::string, std::string> hosts;  // of active input partitions such as "words:0"
  std::int16_t error = 0;                    // of its last response
  std::string message;
  int losses = 0;  // how often an error made a classic thread drop active tasks
  bool was_shut_down = false;

  Phase phase = Phase::must_join;
  std::uint64_t awaited = 0;
  std::map<std::string, protocol::Buffer> proposed;  // as the leader of a classic group
  std::int32_t endpoint_epoch = 0;
};

class MigrationWorld {
 public:
  explicit MigrationWorld(const std::string& policy = "bidirectional");

  StreamsRig streams;
  std::list<AppThread> threads;

  AppThread& start_classic(const std::string& name, bool is_static = false);
  AppThread& start_streams(const std::string& name, bool is_static = false);
  // A thread that does not leave stays in the group until its session ends.
  void stop(const AppThread& thread, bool leaves);

  // Sends one request or takes one response, and checks that no task is active twice.
  void step(AppThread& thread, bool loses_response = false);
  Answer heartbeat(const Beat& beat);
  void run_assignors();
  void measure_changelog(std::int64_t records);
  // Lets all threads take steps until nothing more can happen without time passing.
  void settle();
  void pass_seconds(int seconds);
  void reload();

  [[nodiscard]] std::string type() const;
  [[nodiscard]] bool has_logged(std::string_view part) const;
  // The error of an OffsetCommit or TxnOffsetCommit for a partition of "words".
  std::int16_t commit(const AppThread& thread, std::int32_t partition, bool in_transaction);
  // Expects that every task runs and that every thread knows where.
  void expect_converged() const;

 private:
  template <class Request>
  std::uint64_t send(const Request& request, std::int16_t version);
  template <class Response>
  Response take(std::uint64_t token, std::int16_t version);
  void carry(const testing::Outcome& outcome, bool from_streams);
  void step_streams(AppThread& thread, bool loses_response);
  void step_classic(AppThread& thread, bool loses_response);
  void send_join(AppThread& thread);
  void send_sync(AppThread& thread);
  void take_join(AppThread& thread);
  void take_sync(AppThread& thread);

  testing::ProtocolRig classic_;
  std::string owner_;
  std::map<std::uint64_t, protocol::Buffer> responses_;
  int started_ = 0;
};

}  // namespace muster::streams
