// The part of a broker that creates topics: what it is asked for waits until the run says how it
// ends. Tests only; one thread.
#pragma once

#include <muster/abi/broker.h>
#include <muster/protocol/errors.hpp>

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace muster::simulation {

class SimBroker {
 public:
  using Wanted = std::vector<std::pair<std::string, std::int32_t>>;  // topic, partitions

  SimBroker();
  SimBroker(const SimBroker&) = delete;
  SimBroker& operator=(const SimBroker&) = delete;

  const muster_broker_v1* table() const { return &table_; }

  bool is_asked() const { return !asked_.empty(); }
  const Wanted& wanted() const { return asked_.front().topics; }
  // Ends the oldest request: all topics of it with this.
  void answer(protocol::Error error);

  // Gets what is asked of topics and their records, in a run that has any.
  std::function<void(const muster_request&, const muster_answer*)> logs;

 private:
  struct Asked {
    Wanted topics;
    const muster_answer* answer;
  };

  muster_broker_v1 table_{};
  std::deque<Asked> asked_;
};

}  // namespace muster::simulation
