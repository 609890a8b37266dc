// An application of a run: the topologies it rolls through, the topics they need, and the tasks
// that follow from them. Owner: the world of a run; one thread.
#pragma once

#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "topics.hpp"

namespace muster::simulation {

using Task = std::pair<std::string, std::int32_t>;  // sub-topology, partition
using TaskSet = std::set<Task>;

class StreamsApp {
 public:
  static constexpr std::size_t shapes = 5;

  // Every changelog has this many records in a partition.
  static std::int64_t changelog_size(std::int32_t partition) {
    return partition % 3 == 2 ? 0 : 60'000;
  }
  // Like Kafka Streams, one shape sends each of its topologies with epoch 0.
  std::int32_t sent_epoch(std::int32_t epoch) const { return sends_epochs_ ? epoch : 0; }

  StreamsApp(std::string group, std::size_t shape);
  StreamsApp(const StreamsApp&) = delete;
  StreamsApp& operator=(const StreamsApp&) = delete;

  // Of the newest topology that there is, and of the newest that the group has been seen to have.
  std::int32_t newest() const { return newest_; }
  void accepted(std::int32_t epoch) { accepted_ = std::max(accepted_, epoch); }
  // The next topology, unless the group does not know this one yet.
  void roll();

  // Views into the application.
  protocol::StreamsGroupHeartbeatRequest::Topology topology(std::int32_t epoch) const;
  // What a task of that topology reads, as far as it is there.
  Partitions inputs(const Task& task, std::int32_t epoch, const Topics& topics) const;
  // What its sub-topology reads in the newest topology, also if the task has no partition of it.
  std::vector<std::string> input_topics(const Task& task) const;

  // The changelog that the topology of `epoch` uses again after its predecessor has dropped it.
  std::optional<std::string> stale_changelog(std::int32_t epoch) const;
  // The operator deletes that changelog only after a refusal has named it.
  void refused_for_changelog(std::int32_t epoch) { refused_ = std::max(refused_, epoch); }

  // Makes the newest topology able to run: first its sources; then internal topics that do not fit
  // them go. True, or names: there was something to do.
  bool mend_sources(Topics& topics) const;
  std::vector<std::string> unfit_topics(const Topics& topics) const;
  // The tasks of the newest topology; of all, or of those sub-topologies that have state.
  TaskSet tasks(const Topics& topics) const;
  TaskSet stateful_tasks(const Topics& topics) const;

 private:
  struct Part {
    std::string id;
    std::vector<std::string> sources;
    bool are_copartitioned = false;
    std::string sink;         // repartition topic; empty: none
    std::string repartition;  // that it reads; empty: none
    std::string changelog;    // empty: no state
  };

  void make_join();
  void make_copartitioned();
  void make_stateless();
  void make_renumbered();
  const std::vector<Part>& parts(std::int32_t epoch) const { return parts_[epoch % 2]; }
  std::uint32_t tasks_of(const Part& part, const Topics& topics) const;

  std::string group_;
  std::vector<Part> parts_[2];  // of even and of odd epochs
  bool sends_epochs_ = true;
  std::int32_t newest_ = 0;
  std::int32_t accepted_ = -1;
  std::int32_t refused_ = -1;
};

}  // namespace muster::simulation
