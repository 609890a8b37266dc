// Finds a task assignor's table and calls it as a host would. Tests and benches only.
#include "task_assignor.hpp"

#include <muster/testing/rig_host.hpp>
#include <muster/testing/task_collector.hpp>

#include <stdexcept>
#include <utility>

#include <muster/sdk/plugin.hpp>

#include <tasks/rack_aware.hpp>
#include "plugin_library.hpp"
#include "sticky.hpp"

namespace muster::assignors {
namespace {

constexpr muster_export linked_sticky = MUSTER_TASK_ASSIGNOR(sticky::StickyTaskAssignor, "sticky");
constexpr muster_export linked_rack_aware =
    MUSTER_TASK_ASSIGNOR(rack_aware::RackAwareTaskAssignor, "rack-aware");

const muster_export& find_export(const std::string& name, Linked linked) {
  if (name == "balanced" || name == "lag-aware") {
    return load_plugin("task-balance", MUSTER_IFACE_TASK_ASSIGNOR)
        .exports[name == "balanced" ? 0 : 1];
  }
  if (linked == Linked::as_library) {
    return load_plugin(name, MUSTER_IFACE_TASK_ASSIGNOR).exports[0];
  }
  return name == "sticky" ? linked_sticky : linked_rack_aware;
}

}  // namespace

TaskAssignor::TaskAssignor(const std::string& name, Linked linked, const Settings& settings)
    : TaskAssignor(find_export(name, linked), settings) {}

TaskAssignor::TaskAssignor(const muster_export& exported, const Settings& settings)
    : table_(static_cast<const muster_task_assignor_v1*>(exported.table)) {
  const auto options = std::make_shared<testing::RigOptions>(exported);
  for (const auto& [option, value] : settings) options->set(option, value);
  options_ = {options, options->table()};
  std::string message;
  const muster_error_sink errors = errors_into(message);
  instance_ = {table_->create(&host_of_assignors(), options_.get(), &errors), table_->destroy};
  if (instance_ == nullptr) throw std::runtime_error(message);
}

muster_code TaskAssignor::assign(const muster_task_assignor_view& view,
                                 const muster_task_sink& out) const {
  std::string message;
  const muster_error_sink errors = errors_into(message);
  return table_->assign(instance_.get(), &view, &out, &errors);
}

TaskOutcome TaskAssignor::assign(const StreamsGroup& group) const {
  const StreamsView view(group);
  testing::TasksAssigned assigned;
  testing::TaskCollector out(view.table(), &assigned);
  const muster_code code = assign(view.table(), *out.table());
  if (code != MUSTER_OK) throw std::runtime_error("code " + std::to_string(code));
  out.check();
  if (!assigned.problem.empty()) throw std::runtime_error(assigned.problem);
  TaskOutcome outcome{std::move(assigned.active), {}};
  for (const auto& members : assigned.standby) {
    outcome.standbys.emplace_back(members.begin(), members.end());
  }
  return outcome;
}

}  // namespace muster::assignors
