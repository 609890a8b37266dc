// Carries a script out against a server: members as model clients, every answer told to `tell`.
// One thread.
#pragma once

#include <functional>

#include "fields.hpp"
#include "requests.hpp"
#include "server.hpp"

namespace muster::differential {

class Run {
 public:
  Run(const Script& script, Server& server, std::function<void(const Entry&)> tell);

  // Throws std::runtime_error where the server is lost.
  void go();

 private:
  using HeartbeatResponse = protocol::StreamsGroupHeartbeatResponse;
  struct Outcome {
    bool is_error = false;
    bool has_changed = false;  // the member's epoch or tasks, or that topics came
  };

  void take(const Join& step);
  void take(const Beat& step);
  void take(const Leave& step);
  void take(const Settle& step);
  void take(const Describe& step);
  void take(const SetOptions& step);
  void take(const CreateTopics& step);
  void take(const DeleteTopic& step);
  void take(const GrowTopic& step);
  void take(const Commit& step);
  void take(const DeleteGroup& step);
  void take(const Wait& step);

  // Whoever the group may know leaves, and it is deleted.
  void end();
  // Asks, tells, and lets the client follow; unless it lied and was refused.
  Outcome heartbeat(ModelClient& client, const HeartbeatRequest& request, bool is_lie);
  // The server makes them by itself, sometime after it has answered that they are missing.
  void await_internal_topics(const ModelClient& client);
  // Which topology a client has that knows the group's.
  std::size_t topology() const { return stored_topology_.value_or(newest_topology_); }
  // One source partition of a task that the client has; or has not.
  std::pair<std::string, std::int32_t> partition_of(const ModelClient& client, CommitOf what) const;
  void tell(const std::string& asked, std::vector<Field> fields);
  void tell_code(const std::string& asked, std::int16_t code);

  const Script& script_;
  Server& server_;
  std::function<void(const Entry&)> tell_;
  Renaming renaming_;
  std::vector<ModelClient> clients_;
  std::set<std::string> known_;  // members that have come in and not left for good
  // Ids of static members that have joined and not left.
  std::set<std::string> instance_holders_;
  std::optional<std::size_t> stored_topology_;
  std::size_t newest_topology_ = 0;  // that was sound and joined with
  Shape shape_;
  std::size_t step_ = 0;
  std::size_t question_ = 0;
  int changes_ = 0;
};

}  // namespace muster::differential
