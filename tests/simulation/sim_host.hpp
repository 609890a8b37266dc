// A host without sockets, threads and chance: the runtime, the dispatcher and the plugins that were
// built, on ports that are run by hand. Tests only; one thread.
#pragma once

#include "config/options.hpp"
#include "dispatch/api_versions.hpp"
#include "dispatch/configs.hpp"
#include "dispatch/find_coordinator.hpp"
#include "dispatch/own_protocol.hpp"
#include "runtime/tracked_clock.hpp"
#include "support/manual_world.hpp"

#include <memory>
#include <optional>
#include <vector>

#include "fault_store.hpp"
#include "faulty_assignor.hpp"
#include "faulty_task_assignor.hpp"
#include "random.hpp"
#include "sim_broker.hpp"
#include "stage.hpp"

namespace muster::simulation {

// Jobs that were written off may still end, late.
class SimExecutor : public testing::ManualExecutor {
 public:
  void abandon(const std::shared_ptr<host::Job>& job) override {
    testing::ManualExecutor::abandon(job);
    hung.push_back(job);
  }
  std::vector<std::shared_ptr<host::Job>> hung;
};

struct SimSettings {
  std::uint64_t seed = 1;
  std::uint32_t shards = 2;
  std::int64_t assignor_wait_ms = 250;
  std::int64_t assignment_interval_ms = 1000;
  std::int64_t initial_delay_ms = 3000;
  std::vector<host::ConfiguredValue> values{};  // in place of what the host has without them
  bool adapts_timing = false;                   // Otherwise every interval counts as configured.
};

host::ConfiguredValue number(const std::string& name, std::int64_t value);

// What a host needs to be one of several.
struct Sharing {
  std::string name;  // in the trace
  std::shared_ptr<FaultStore::Disk> disk;
  // Returns the table to use in place of a protocol's own.
  std::function<const muster_group_protocol_v1*(const host::Protocol&)> wrap;
  std::function<void(std::uint64_t)> close_connection;
};

class SimHost {
  std::shared_ptr<Stage> stage_;

 public:
  // With `sharing`, the caller calls `open`.
  explicit SimHost(const SimSettings& settings,
                   std::shared_ptr<Stage> stage = std::make_shared<Stage>(),
                   std::optional<Sharing> sharing = std::nullopt);
  ~SimHost();
  SimHost(const SimHost&) = delete;
  SimHost& operator=(const SimHost&) = delete;

  host::Dispatcher& dispatcher() { return *dispatcher_; }
  host::Space& space() { return *space_; }
  std::uint32_t shard_of(std::string_view group) const;
  FaultyAssignor& assignor(const std::string& name) { return *assignors_.at(name); }
  FaultyTaskAssignor& task_assignor(const std::string& name) { return *task_assignors_.at(name); }
  const host::Options& options() const { return *options_; }
  // Publishes a new build of an assignor, as a reload does.
  void replace_assignor(const std::string& name);
  const std::string& assignor_version(const std::string& name) const {
    return builds_.at(name)->version;
  }
  // Tells one topic as a broker does.
  void tell(const muster_topic* topic, const muster_topic_change& change);
  // Everything that can go on without time passing and without faults.
  void settle();
  void pass(std::int64_t ms);
  void open();
  // Ends the process: the host responds to nothing and ignores every later event.
  void stop();
  // These act like SIGSTOP and SIGCONT. The caller must not run a paused host.
  void pause() { paused_at_ms_ = clock.now_ms; }
  void resume();
  bool is_running() const { return !paused_at_ms_ && !is_stopped_; }
  // Runs `task` now, after a pause when it ends, or never if the host has stopped.
  void when_running(std::function<void()> task);

  testing::ManualClock& clock = stage_->clock;
  Trace& trace = stage_->trace;
  SimExecutor executor;
  FaultStore store;
  SimBroker broker;
  host::Metadata metadata;
  std::atomic<std::uint64_t> request_ids{0};

 private:
  class Observer;
  struct Services;

  host::TrackedClock tracked_clock_{clock};
  std::optional<Sharing> sharing_;
  std::optional<std::int64_t> paused_at_ms_;
  std::vector<std::function<void()>> after_pause_;
  bool is_stopped_ = false;

  void build_options(const SimSettings& settings);
  template <class Table>
  void* create(const Table* table, const muster_options* options);
  template <class Wrapped, class Table>
  void create_assignor(const Table* table, const std::string& name, const char* interface,
                       std::map<std::string, std::unique_ptr<Wrapped>>& into);
  void create_assignors();
  void create_protocols();
  void build_space(const SimSettings& settings);

  Random random_;
  std::unique_ptr<Services> services_;
  std::unique_ptr<Observer> observer_;
  std::unique_ptr<host::Options> options_;
  host::HostOptionsService options_service_{};
  std::map<std::string, std::unique_ptr<FaultyAssignor>> assignors_;
  std::map<std::string, std::unique_ptr<FaultyTaskAssignor>> task_assignors_;
  std::map<std::string, std::shared_ptr<const host::Assignor>> builds_;
  host::AssignorSet assignor_set_;
  host::ProtocolSet protocols_;
  std::unique_ptr<host::ApiVersions> api_versions_;
  std::unique_ptr<host::FindCoordinator> find_coordinator_;
  std::unique_ptr<host::Dispatcher> dispatcher_;
  std::unique_ptr<host::Space> space_;
  std::vector<std::function<void()>> destroy_;
};

}  // namespace muster::simulation
