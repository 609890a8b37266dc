// What may happen to a shard of streams groups, told by bytes: requests, ends of what it asked for,
// topics, time, options. Tests only; one thread.
#pragma once

#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>
#include <muster/testing/protocol_rig.hpp>

#include <deque>
#include <set>
#include <string>

#include "choices.hpp"
#include "unit/streams/task_run.hpp"

namespace muster::streams {

using testing::Choices;

class StreamsStory {
 public:
  explicit StreamsStory(Choices choices);

  // Until nothing is left to choose by.
  void tell();
  // Record after record, then the shard is loaded. False: it refuses what is stored.
  bool load();
  void open() { rig_.open(); }
  // The records there are: their keys and values, as load() reads them.
  [[nodiscard]] testing::Buffer kept() const;

 private:
  using Request = protocol::StreamsGroupHeartbeatRequest;

  void step();
  void beat();
  void send_raw();
  void describe();
  void change_topic();
  void change_option();
  void end_run();
  void end_call();
  void expire();
  void reload();
  void ask(const testing::RequestSpec& spec);
  void take(testing::Outcome outcome, bool may_fail = false);

  Request heartbeat();
  Request::Topology topology();
  std::vector<Request::TaskIds> tasks();
  std::vector<Request::TaskOffset> offsets();
  std::string_view any_topic();

  Choices choices_;
  testing::ProtocolRig rig_;
  std::deque<TaskRun> runs_;
  std::deque<testing::Call> calls_;
  std::set<std::uint64_t> parked_;
  std::uint64_t last_id_ = 0;
};

}  // namespace muster::streams
