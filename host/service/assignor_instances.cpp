#include "service/assignor_instances.hpp"

#include "config/group_tables.hpp"
#include "plugins/create.hpp"
#include "plugins/isolation/isolation.hpp"
#include "runtime/assignors/assignor_set.hpp"
#include "runtime/guarded.hpp"
#include "runtime/protocol_set.hpp"

#include <base/export_name.hpp>
#include <base/secrets.hpp>

#include <algorithm>
#include <chrono>
#include <future>
#include <set>
#include <thread>
#include <utility>

namespace muster::host {
namespace {

using Validity = std::expected<void, std::string>;

constexpr std::chrono::seconds validation_deadline{5};
constexpr int validations_per_assignor = 4;

Validity await_validation(const Validation& validation) {
  for (;;) {
    if (const auto result = validation()) return *result;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

// Everything but the table and the plugin's object.
std::shared_ptr<AssignorInstance> outline_instance(
    const RegistryEntry& plugin, const muster_export& exported,
    const std::shared_ptr<AssignorOptions>& options) {
  const PluginStatus& status = plugin.status;
  auto instance = std::make_shared<AssignorInstance>();
  instance->interface_id = exported.interface_id;
  instance->name = status.definition + "/" + exported.name;
  instance->version = status.version;
  instance->build = status.built_in() ? 0 : status.content_hash;
  instance->deadline_ms = status.assignors.deadline_ms;
  instance->isolated = status.isolated;
  instance->plugin = plugin;
  instance->options = options;
  instance->options_fingerprint = options->fingerprint();
  if (!options->empty()) {
    instance->pin_options = [options](std::string_view group) { return options->pin(group); };
  }
  instance->propose_options = [options](std::string_view group, const RunOptions& values) {
    return options->propose_for_run(group, values);
  };
  return instance;
}

// Whether the group has chosen another build of this assignor, whose options may differ.
bool is_passed_over(const AssignorInstance& instance, const AssignorList& all,
                    const std::vector<std::string>& chosen) {
  const auto is_chosen = [&](const AssignorInstance& one) {
    return std::ranges::count(chosen, one.plugin.status.definition) != 0;
  };
  return !is_chosen(instance) && std::ranges::any_of(all, [&](const auto& other) {
    return is_chosen(*other) && base::bare_name(other->name) == base::bare_name(instance.name);
  });
}

}  // namespace

std::shared_ptr<const AssignorInstance> find_namesake(const AssignorList& list,
                                                      const Assignor& assignor) {
  const auto at = std::ranges::find_if(list, [&](const auto& other) {
    return other->interface_id == assignor.interface_id && other->name == assignor.name;
  });
  return at == list.end() ? nullptr : *at;
}

std::string difference(const AssignorInstance& a, const AssignorInstance& b) {
  std::string all;
  const auto add = [&](const char* what) { all.append(all.empty() ? "" : ", ").append(what); };
  if (a.plugin.status.content_hash != b.plugin.status.content_hash) {
    add(b.plugin.source ? "code" : "library");
  }
  if (a.plugin.source && b.plugin.source) {
    const std::string other = a.plugin.source->difference(*b.plugin.source);
    if (!other.empty()) add(other.c_str());
  }
  if (a.is_qualified != b.is_qualified) add("name");
  if (a.isolated != b.isolated) add("isolation");
  if (a.plugin.status.assignors != b.plugin.status.assignors) add("limits");
  if (a.options_fingerprint != b.options_fingerprint || !a.options->hides_like(*b.options))
    add("options");
  return all;
}

AssignorInstances::AssignorInstances(const Options& stored, HostFor host_for,
                                     std::int64_t default_deadline_ms)
    : stored_(stored),
      host_for_(std::move(host_for)),
      default_deadline_ms_(default_deadline_ms),
      threads_(std::make_shared<ControlThreads>(validations_per_assignor)) {}

AssignorInstances::~AssignorInstances() { threads_->finish(); }

std::expected<AssignorList, std::string> AssignorInstances::prepare(
    const Registry& registry, const std::shared_ptr<const Options>& options,
    std::vector<std::string>* warnings) {
  const AssignorList running = in_force();
  const ExportNames names = registry.export_names();
  AssignorList list;
  for (const RegistryEntry& plugin : registry.entries()) {
    for (const muster_export& exported : plugin.exports()) {
      if (!is_assignor_interface(exported.interface_id)) continue;
      const bool validates = assignor_validator(exported.table) != nullptr;
      const auto instance = outline_instance(
          plugin, exported,
          std::make_shared<AssignorOptions>(options, stored_, plugin.status.definition, exported));
      instance->is_qualified = names.find(exported.interface_id, instance->name)->is_qualified;
      const auto before = find_namesake(running, *instance);
      const bool is_unchanged = before && difference(*before, *instance).empty();
      if (is_unchanged && !instance->isolated) {
        list.push_back(before);
        continue;
      }
      Validity good = create(*instance, exported);
      // Some libraries can only have one instance, because `create` takes a lock or a port.
      if (!good && is_unchanged && !plugin.source) {
        if (warnings != nullptr) {
          warnings->push_back("assignor " + before->name +
                              " keeps its running children: " + good.error());
        }
        list.push_back(before);
        continue;
      }
      if (good && validates) good = await_validation(start_validation(instance, "", {}));
      if (!good) return std::unexpected(good.error());
      list.push_back(instance);
    }
  }
  if (auto good = validate_tables(list, *options); !good) return std::unexpected(good.error());
  return list;
}

Validity AssignorInstances::validate_tables(const AssignorList& all, const Options& options) {
  std::set<Overrides> seen;
  for (const GroupTable& table : options.group_tables()->all()) {
    const auto [configs, is_new] = seen.insert(configs_in(table));
    if (!is_new) continue;
    const Validity good =
        await_validation(validate_among(all, options, table.match.front(), {}, *configs));
    if (!good)
      return std::unexpected("the [[group]] at " + table.origin.to_string() + ": " + good.error());
  }
  return {};
}

Validity AssignorInstances::create(AssignorInstance& instance, const muster_export& exported) {
  const PluginStatus& status = instance.plugin.status;
  const muster_host*& host = hosts_[status.definition];
  if (host == nullptr) host = host_for_(status.definition);
  const Export from{status.definition, exported.name, exported.interface_id, exported.table,
                    &exported};
  const std::pair needs(instance.options, instance.plugin.copy);
  if (instance.isolated) {
    ProcessSettings settings;
    settings.library = instance.plugin.copy->path();
    settings.source = instance.plugin.source;
    settings.keep_alive = std::make_shared<decltype(needs)>(needs);
    settings.deadline = std::chrono::milliseconds(instance.deadline_ms != 0 ? instance.deadline_ms
                                                                            : default_deadline_ms_);
    settings.memory_mb = status.assignors.memory_mb;
    auto made = create_isolated(settings, exported, *host, instance.options->table());
    if (!made)
      return std::unexpected(not_created(from) + ": " +
                             base::hide_secrets(status.definition, made.error()));
    instance.table = made->table;
    instance.self = std::move(made->self);
    return {};
  }
  const PluginCall creating(blocking_site(status.definition, "create"));
  const auto made = create_instance(from, *host, instance.options->table());
  if (!made) return std::unexpected(made.error());
  // `destroy` may block, and the last owner may be a shard.
  const auto destroy = [object = *made, needs] {
    const PluginCall destroying(blocking_site(object.exported.definition, "destroy"));
    destroy_instance(object);
  };
  instance.table = exported.table;
  instance.self.reset(made->self,
                      [threads = threads_, destroy](void* self) { threads->post(self, destroy); });
  return {};
}

void AssignorInstances::adopt(AssignorList list) {
  const std::lock_guard lock(mutex_);
  in_force_.swap(list);
}

AssignorList AssignorInstances::in_force() const {
  const std::lock_guard lock(mutex_);
  return in_force_;
}

Validation AssignorInstances::validate(std::string_view group, const Overrides& before,
                                       const Overrides& after) {
  const AssignorList all = in_force();
  const auto options = stored_.latest();
  return validate_among(all, *options, group, before, after);
}

Validation AssignorInstances::validate_among(const AssignorList& all, const Options& options,
                                             std::string_view group, const Overrides& before,
                                             const Overrides& after) {
  std::vector<Validation> validations;
  const auto chosen_before = options.chosen_plugins(before);
  const auto chosen = options.chosen_plugins(after);
  for (const auto& instance : all) {
    if (assignor_validator(instance->table) == nullptr || is_passed_over(*instance, all, chosen))
      continue;
    const auto text_with = [&](const Overrides& overrides) -> std::string {
      return instance->options->propose(group, overrides)->text();
    };
    // The host-wide values have passed, so even a broken assignor cannot prevent a return to them.
    const std::string proposed = text_with(after);
    if (proposed == text_with({})) continue;
    if (proposed == text_with(before) && !is_passed_over(*instance, all, chosen_before)) continue;
    validations.push_back(start_validation(instance, group, after));
  }
  return [validations]() -> std::optional<Validity> {
    for (const Validation& validation : validations) {
      auto result = validation();
      if (!result || !*result) return result;
    }
    return Validity();
  };
}

Validation AssignorInstances::start_validation(
    const std::shared_ptr<const AssignorInstance>& instance, std::string_view group,
    const Overrides& overrides) {
  const auto is_late = [deadline = std::chrono::steady_clock::now() + validation_deadline] {
    return std::chrono::steady_clock::now() >= deadline;
  };
  const Validity timed_out =
      std::unexpected("assignor '" + instance->name + "' did not validate its options within " +
                      std::to_string(validation_deadline.count()) + " s");
  const auto promise = std::make_shared<std::promise<Validity>>();
  const auto result = promise->get_future().share();
  threads_->post(instance.get(), [=, id = std::string(group),
                                  proposed = instance->options->propose(group, overrides)] {
    promise->set_value(is_late() ? timed_out
                                 : run_validator(*instance, instance->name, id, proposed.get()));
  });
  return [=]() -> std::optional<Validity> {
    if (result.wait_for(std::chrono::seconds(0)) == std::future_status::ready) return result.get();
    if (is_late()) return timed_out;
    return std::nullopt;
  };
}

}  // namespace muster::host
