// The live objects of the loaded plugins: created from their exports, destroyed in reverse.
#pragma once

#include "config/options.hpp"
#include "dispatch/api_table.hpp"
#include "dispatch/declared_coordinators.hpp"
#include "dispatch/meter_board.hpp"
#include "dispatch/node_configs.hpp"
#include "plugins/registry.hpp"
#include "runtime/assignors/assignor_set.hpp"
#include "runtime/protocol_set.hpp"
#include "service/assignor_instances.hpp"
#include "service/border_check.hpp"
#include "service/services.hpp"

#include <deque>
#include <functional>
#include <optional>
#include <set>

namespace muster::host {

struct BoundStore {
  const muster_store_v1* table = nullptr;
  void* self = nullptr;
};

class Instances {
 public:
  Instances(const Registry& registry, Options& options, Services& services,
            const HostConfig& config);
  ~Instances();
  Instances(const Instances&) = delete;
  Instances& operator=(const Instances&) = delete;

  // Before create: puts the check around every bound group protocol.
  void check_border(Observer& observer, Clock& clock) { border_check_.emplace(observer, clock); }
  MeterBoard& meter_board() const { return meter_board_; }

  // Before create: sets HostOptionsService::group_changed.
  void on_group_changed(std::function<void(std::string_view)> call) {
    group_changed_ = std::move(call);
  }
  // Before create: sets HostOptionsService::check_swap.
  void check_swaps_with(StartValidation check) { check_swap_ = std::move(check); }
  // Before create: `call` gets the full names of the assignors whenever they are about to change.
  void on_assignors(std::function<void(const std::vector<std::string>&)> call) {
    assignors_changed_ = std::move(call);
  }
  // Before create: a store or broker of these plugins gets its table, but no object.
  void leave_uncreated(std::set<std::string> plugins) { uncreated_ = std::move(plugins); }
  // Empty: all made. Otherwise one sentence about the first that refused.
  [[nodiscard]] std::string create();

  const Options& options() const { return options_; }
  const BoundStore& store() const { return store_; }
  const Broker& broker() const { return broker_; }
  AssignorSet& assignors() { return assignors_; }
  AssignorInstances& assignor_instances() { return assignor_instances_; }
  // [control] Puts prepared assignors in force, together with the options that they were made for.
  void switch_to(AssignorList assignors, std::shared_ptr<const Options> options);
  // By the name of their shard space. The space of groups comes first.
  const std::map<std::string, ProtocolSet, std::less<>>& protocols() const { return protocols_; }
  const DeclaredCoordinators& coordinators() const { return coordinators_; }
  NodeConfigs& node_configs() { return node_configs_; }

 private:
  std::string make(const Export& from, void*& self,
                   std::map<std::string, const void*, std::less<>> extra = {});
  std::string make_storage(const Export& from, void*& self);
  std::string create_protocols();
  std::string add_protocol(Protocol protocol);

  const Registry& registry_;
  Options& options_;
  Services& services_;
  mutable MeterBoard meter_board_;  // It has its own lock.
  NodeConfigs node_configs_;
  std::int32_t node_id_;
  std::set<std::string> uncreated_;
  BoundStore store_;
  Broker broker_;
  AssignorInstances assignor_instances_;
  AssignorSet assignors_;
  std::optional<BorderCheck> border_check_;
  std::function<void(std::string_view)> group_changed_;
  StartValidation check_swap_;
  std::function<void(const std::vector<std::string>&)> assignors_changed_;
  DeclaredCoordinators coordinators_;
  std::map<std::string, ProtocolSet, std::less<>> protocols_;
  std::vector<std::function<void()>> destroy_;
};

}  // namespace muster::host
