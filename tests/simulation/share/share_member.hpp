// A share consumer that does anything a consumer may, one request at a time, and holds each answer
// against the model. Tests only; one thread.
#pragma once

#include <muster/protocol/types.hpp>

#include "queue_model.hpp"
#include "simulation/network.hpp"

namespace muster::simulation {

inline constexpr const char* queue_group = "workers";
inline constexpr const char* queue_topic = "jobs";

class ShareMember {
 public:
  struct Around {
    Network& network;
    Trace& trace;
    Random& random;
    QueueModel& model;
    const QueueRules& rules;
  };

  ShareMember(std::string id, const Around& around);

  [[nodiscard]] const std::string& id() const { return id_; }
  [[nodiscard]] bool waits() const { return waits_; }
  void heartbeat();
  void leave() { beat(-1); }
  void do_anything();
  // Accepts all that it has and fetches more.
  void work();
  void reconnect();

 private:
  using Acknowledgements = std::map<std::int32_t, QueueModel::Types>;  // by partition
  // Of the answer to the request that is under way.
  struct Expected {
    bool has_session = false;
    std::map<std::int32_t, bool> taken = {};  // by partition
    std::uint64_t write = 0;                  // that is durable by then
    std::int64_t most_records = INT64_MAX;
  };

  ConnectionId connect_to_coordinator();
  ConnectionId connect_to_leader();
  void beat(std::int32_t epoch);
  Acknowledgements choose(std::size_t in_a_thousand, AcknowledgeType last_type);
  template <class Request>
  Request begin(const Acknowledgements& acknowledgements, bool closes);
  void fetch(const Acknowledgements& acknowledgements, bool closes);
  void acknowledge(const Acknowledgements& acknowledgements, bool closes);
  void on_fetched(host::Bytes body);
  void on_acknowledged(host::Bytes body);
  bool check_session(std::int16_t error);
  void check_taken(std::int32_t partition, std::int16_t error);
  void expect(bool holds, const char* otherwise) const;

  std::string id_;
  Around around_;
  ConnectionId to_coordinator_;
  ConnectionId to_leader_;
  std::int32_t member_epoch_ = 0;
  std::int32_t session_epoch_ = 0;
  bool beats_ = false;
  bool waits_ = false;
  protocol::Uuid topic_id_;
  std::set<std::int32_t> assigned_;
  std::set<QueueModel::Place> held_;  // as it believes
  Expected expected_;
};

}  // namespace muster::simulation
