#include "service/reloader.hpp"

#include "config/host_settings.hpp"
#include "net/connection_quota.hpp"
#include "plugins/configured_options.hpp"
#include "plugins/create.hpp"
#include "plugins/isolation/isolation.hpp"
#include "plugins/probe_host.hpp"
#include "runtime/kafka_error.hpp"
#include "runtime/shard.hpp"
#include "service/displaced_groups.hpp"
#include "service/host_details.hpp"

#include <base/threads.hpp>
#include <client/secret.hpp>

#include <muster/protocol/messages/reload_request.hpp>
#include <muster/protocol/messages/reload_response.hpp>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <future>
#include <iterator>
#include <set>
#include <span>
#include <string_view>
#include <utility>

namespace muster::host {
namespace {

constexpr std::string_view reloads_help = "Reloads of the configuration";

void respond_to_reload(const ReplyTo& to, const ReloadResult& result, Error on_failure,
                       std::string_view host = {}) {
  constexpr std::size_t longest_string = 32767;
  const auto fit = [&](std::string_view text) { return text.substr(0, longest_string); };
  protocol::ReloadResponse response;
  response.host = fit(host);
  if (result) {
    response.assignors = result->assignors;
    std::ranges::transform(result->changes, std::back_inserter(response.changes), fit);
    std::ranges::transform(result->need_restart, std::back_inserter(response.need_restart), fit);
    std::ranges::transform(result->warnings, std::back_inserter(response.warnings), fit);
    if (const auto count = result->reassigned_groups) {
      response.reassigned_groups = static_cast<std::int32_t>(*count);
    }
  } else {
    response.error_code = code_of(on_failure);
    response.error_message = fit(result.error());
  }
  protocol::Buffer body;
  protocol::encode(response, 0, body);
  to.body(body);
}

void warn_in(ReloadReport& report, Log& log, const std::string& warning) {
  log.warn("host", warning);
  report.warnings.push_back(warning);
}

std::expected<HostConfig, std::string> read_again(const ConfigSource& source) {
  std::error_code ignored;
  if (source.file && std::filesystem::is_other(*source.file, ignored)) {
    return std::unexpected(source.file->string() +
                           " is not a regular file and cannot be read again");
  }
  auto config = load_config(source);
  if (!config) return std::unexpected(config.error().to_string());
  return std::move(*config);
}

// The options that the host, or a plugin that a reload does not create again, may have cached.
std::set<std::string> restart_only_options(const Registry& registry) {
  std::set<std::string> names;
  for (const muster_option& option : host_options()) names.insert(option.name);
  for (const RegistryEntry& plugin : registry.entries()) {
    for (const muster_export& exported : plugin.exports()) {
      if (is_assignor_interface(exported.interface_id)) continue;
      for (const muster_option& option : std::span(exported.options, exported.option_count)) {
        if (option.names == nullptr || !is_assignor_interface(option.names))
          names.insert(option.name);
      }
    }
  }
  return names;
}

// The built-in group protocols check their options, such as the lists of assignors, in `create`,
// which has no side effects. That is not known of other plugins.
std::expected<void, std::string> try_protocols(const Registry& registry, const Options& options) {
  for (const RegistryEntry& plugin : registry.entries()) {
    for (const Export& bound : registry.bound_groups()) {
      if (bound.definition != plugin.status.definition || !plugin.status.built_in()) continue;
      const auto made = create_instance(bound, probe_host(), *options.table_for(bound.definition));
      if (!made) return std::unexpected(made.error());
      destroy_instance(*made);
    }
  }
  return {};
}

// Checks all of the wanted options. The result has the initial values of those that need a restart.
std::expected<std::shared_ptr<const Options>, std::string> reload_options(
    const Reloader::Parts& host, const HostConfig& wanted, const Registry& registry,
    ReloadReport& report) {
  const auto running = host.composition.options->latest();
  const DeferredPlugins& deferred = registry.deferred();
  // What only a plugin that waits for a restart declares cannot be checked.
  const OptionsInput& initial = host.composition.configured.input;
  ConfiguredOptions configured = configured_options(wanted, registry);
  for (const std::string& warning : configured.warnings) warn_in(report, host.log, warning);
  OptionsInput& input = configured.input;
  if (!deferred.changes.empty()) input.features = initial.features;
  std::erase_if(input.values, [&](const ConfiguredValue& value) {
    return deferred.options.contains(value.name) && running->find(value.name) == nullptr;
  });
  const auto complete = Options::build(input);
  if (!complete) return std::unexpected(complete.error().to_string());
  if (auto good = try_protocols(registry, **complete); !good) return std::unexpected(good.error());

  const std::set<std::string> fixed = restart_only_options(registry);
  for (const OptionInfo& option : (*complete)->all()) {
    const std::string name = option.declaration->name;
    if (option.declaration->scope != MUSTER_OPTION_HOST || running->features().find(name)) continue;
    const OptionInfo* before = running->find(name);
    const auto text = (*complete)->text(option);
    if (text == (before != nullptr ? running->text(*before) : (*complete)->default_text(option)))
      continue;
    if (fixed.contains(name)) {
      report.need_restart.push_back(name);
    } else {
      report.changes.push_back(name + " = " + client::quotable(name, text.value_or("")));
    }
  }

  const auto is_fixed = [&](const ConfiguredValue& value) { return fixed.contains(value.name); };
  std::erase_if(input.values, is_fixed);
  std::ranges::copy_if(initial.values, std::back_inserter(input.values), is_fixed);
  input.features = initial.features;
  auto options = Options::build(input);
  if (!options) return std::unexpected(options.error().to_string());
  return std::shared_ptr<const Options>(std::move(*options));
}

void report_assignors(const AssignorList& before, const AssignorList& after, ReloadReport& report) {
  const auto add = [&](const std::string& verb, const Assignor& assignor,
                       const std::string& detail) {
    const std::string line = verb + " assignor " + assignor.name + " " + assignor.version + detail;
    // A plugin may export one name for several group types.
    if (std::ranges::count(report.changes, line) == 0) report.changes.push_back(line);
  };
  for (const auto& assignor : after) {
    const auto former = find_namesake(before, *assignor);
    if (!former) {
      add("added", *assignor, assignor->isolated ? " (isolated)" : "");
    } else if (former != assignor) {
      std::string detail = " (" + difference(*former, *assignor) + " changed)";
      if (former->build == assignor->build &&
          former->plugin.status.content_hash != assignor->plugin.status.content_hash) {
        detail +=
            "; a new build of a built-in assignor reassigns no group: use `muster group rebalance`";
      }
      add("replaced", *assignor, detail);
    }
  }
  for (const auto& assignor : before) {
    if (!find_namesake(after, *assignor)) add("retired", *assignor, "");
  }
}

// Fails if a group would lose an assignor that it chose. With `force` that is only a warning.
std::expected<void, std::string> check_choices(const Reloader::Parts& host,
                                               const AssignorOffer& wanted, bool force,
                                               ReloadReport& report) {
  constexpr std::size_t most_listed = 20;
  const auto summary = [&](std::vector<std::string> lines) {
    if (const std::size_t count = lines.size(); count > most_listed) {
      lines.resize(most_listed);
      lines.push_back("and " + std::to_string(count - most_listed) + " more");
    }
    std::string text;
    for (const std::string& line : lines) text += "\n  " + line;
    return text;
  };
  const Options& stored = *host.composition.options;
  const auto running = stored.latest();
  const AssignorList assignors = host.instances.assignor_instances().in_force();
  const auto displaced =
      find_displaced_groups({assignors, *running}, wanted, stored, host.dispatcher);
  if (!displaced || !displaced->existing.empty()) {
    const std::string what =
        displaced ? "this configuration takes groups from the assignors that they chose:" +
                        summary(displaced->existing)
                  : displaced.error();
    if (!force) {
      return std::unexpected(what +
                             "\nkeep those assignors available under their names, or apply it "
                             "regardless with `muster reload --force`");
    }
    warn_in(report, host.log, what);
  }
  if (displaced && !displaced->configured.empty()) {
    warn_in(report, host.log,
            "these configs lose their assignors, but their groups do not exist:" +
                summary(displaced->configured));
  }
  return {};
}

// Returns false if a shard has not handled the new configuration in time.
bool reconfigure_shards(const Dispatcher& dispatcher) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  std::vector<std::future<void>> turns;
  for (Space* const space : dispatcher.spaces()) {
    space->reconfigured({});
    for (std::uint32_t i = 0; i < space->size(); ++i) {
      // A shard serves its queue in order.
      const auto turn = std::make_shared<std::promise<void>>();
      turns.push_back(turn->get_future());
      space->shard(i).visit([turn](Life*) { turn->set_value(); });
    }
  }
  return std::ranges::all_of(turns, [&](const std::future<void>& turn) {
    return turn.wait_until(deadline) == std::future_status::ready;
  });
}

}  // namespace

Reloader::Reloader(Parts parts)
    : parts_(parts),
      applied_(parts_.metrics.counter({"muster_reloads_total", reloads_help, "result=applied"})),
      failed_(parts_.metrics.counter({"muster_reloads_total", reloads_help, "result=failed"})),
      last_successful_(parts_.metrics.gauge(
          {"muster_reload_last_successful", "0 if the last reload failed, otherwise 1"})),
      restart_needed_(parts_.metrics.gauge(
          {"muster_reload_restart_needed", "Changed settings that only a restart applies"})),
      last_applied_(parts_.config),
      credentials_({parts_.config, *parts_.composition.options, parts_.instances, parts_.listeners,
                    parts_.deployment, parts_.log, parts_.metrics}),
      registry_(std::shared_ptr<void>(), parts_.composition.registry.get()) {
  last_successful_.set(1);
}

void Reloader::reload(ReplyTo to, bool force, std::string host) {
  thread_->post(this, [this, force, to = std::move(to), host = std::move(host)] {
    if (stopped_) {
      return respond_to_reload(to, std::unexpected("the host is shutting down"),
                               Error::coordinator_not_available, host);
    }
    ReloadResult result;
    try {
      result = attempt(force);
    } catch (const std::exception& error) {
      result = std::unexpected(error.what());
    }
    record(result);
    respond_to_reload(to, result, Error::invalid_config, host);
  });
}

void Reloader::serve(const muster_request& request, ReplyTo to) {
  const Bytes body = from_abi(request.body);
  const auto asked = protocol::decode<protocol::ReloadRequest>(body, request.version);
  if (asked && !asked->host.empty()) return serve_named(body, std::move(to), true);
  if (from_abi(request.client_host) == local_client_host) {
    return reload(std::move(to), asked && asked->force);
  }
  respond_to_reload(to,
                    std::unexpected("a reload is accepted only on the host's local socket; use "
                                    "--data-dir on its machine, send SIGHUP, or add --all"),
                    Error::cluster_authorization_failed);
}

void Reloader::serve_peer(Bytes body, ReplyTo to) { serve_named(body, std::move(to), false); }

// Each host checks the token itself.
void Reloader::serve_named(Bytes body, ReplyTo to, bool may_pass_on) {
  const auto asked =
      protocol::decode<protocol::ReloadRequest>(body, 0).value_or(protocol::ReloadRequest{});
  std::string host(asked.host);
  const auto token = parts_.listeners.credentials()->admin_token;
  if (!token || !token->matches(asked.token)) {
    return respond_to_reload(
        to,
        std::unexpected(token ? "the admin token is wrong"
                              : "--all requires admin.token_file on every host"),
        Error::cluster_authorization_failed, host);
  }
  if (!may_pass_on || host == parts_.deployment.id())
    return reload(std::move(to), asked.force, std::move(host));
  parts_.deployment.reload_peer(host, body, [to = std::move(to), host](const auto& response) {
    if (response) return to.body(*response);
    respond_to_reload(to, std::unexpected(response.error()), Error::network_exception, host);
  });
}

void Reloader::watch_credentials() {
  thread_->post(this, [this] { credentials_.show_expiries(); });
  watcher_ = base::start_periodic_thread(CredentialRenewal::poll_ms, [this](const auto&) {
    thread_->post(this, [this] {
      if (!stopped_) credentials_.poll();
    });
  });
}

void Reloader::stop() {
  stopped_ = true;
  watcher_ = {};
  thread_->finish();
}

std::shared_ptr<const Registry> Reloader::registry() const {
  const std::lock_guard lock(mutex_);
  return registry_;
}

ReloadResult Reloader::attempt(bool force) {
  auto wanted = read_again(parts_.config.read_from);
  if (!wanted) return std::unexpected(wanted.error());
  ReloadReport report{{}, settings_needing_restart(parts_.config, *wanted)};

  wanted->bind = parts_.config.bind;
  RegistryEnvironment environment = registry_environment(*wanted);
  environment.executable = "/proc/self/exe";  // the file may have been replaced since the start
  auto plugins = Registry::load(*wanted, environment, registry().get());
  if (!plugins) return std::unexpected(plugins.error().to_string());
  std::ranges::copy((*plugins)->deferred().changes, std::back_inserter(report.need_restart));

  const auto options = reload_options(parts_, *wanted, **plugins, report);
  if (!options) return std::unexpected(options.error());
  AssignorInstances& instances = parts_.instances.assignor_instances();
  auto assignors = instances.prepare(**plugins, *options);
  if (!assignors) return std::unexpected(assignors.error());
  report_assignors(instances.in_force(), *assignors, report);
  if (auto good = check_choices(parts_, {*assignors, **options}, force, report); !good)
    return std::unexpected(good.error());
  auto of_files = credentials_.apply(report.warnings);
  if (!of_files) return std::unexpected(of_files.error());

  parts_.log.set_level(static_cast<Severity>(wanted->log_level));
  parts_.instances.assignors().set_reassignments_per_second(wanted->reassignments_per_second);
  switch_assignors(**plugins, std::move(*assignors), *options, report);
  std::ranges::move(changed_live_settings(last_applied_, *wanted),
                    std::back_inserter(report.changes));
  std::ranges::move(*of_files, std::back_inserter(report.changes));
  for (const PluginStatus& status : (*plugins)->statuses()) {
    if (status.state != LoadState::refused) continue;
    report.changes.push_back("skipped optional plugin '" + status.definition + "': " + status.why);
  }
  last_applied_ = std::move(*wanted);
  const std::lock_guard lock(mutex_);
  registry_ = std::move(*plugins);
  return report;
}

// Groups are counted as they reserve their turns, because only a group's protocol knows whether a
// change affects it.
void Reloader::switch_assignors(const Registry& plugins, AssignorList assignors,
                                std::shared_ptr<const Options> options, ReloadReport& report) {
  Instances& instances = parts_.instances;
  const bool has_changes =
      !report.changes.empty() || assignors != instances.assignor_instances().in_force();
  const std::uint64_t earlier = instances.assignors().reassignments();
  Buffer details = host_details(plugins, assignors, *options);
  report.assignors = assignors_hash(details).value_or(0);
  parts_.deployment.describe_as(std::move(details));
  instances.switch_to(std::move(assignors), std::move(options));
  if (!has_changes) return;
  const bool is_complete = reconfigure_shards(parts_.dispatcher);
  if (parts_.deployment.assignors_differ()) {
    report.reassigned_groups.reset();
    report.changes.emplace_back("groups will be reassigned once all hosts have these assignors");
    return;
  }
  const std::uint64_t count = instances.assignors().reassignments() - earlier;
  report.reassigned_groups = is_complete ? std::optional(count) : std::nullopt;
  report.changes.push_back((is_complete ? "" : "at least ") + std::to_string(count) +
                           (count == 1 ? " group" : " groups") +
                           (parts_.deployment.is_shared() ? " of this host" : "") +
                           " will be reassigned");
}

void Reloader::record(const ReloadResult& result) {
  Log& log = parts_.log;
  if (result) {
    for (const std::string& change : result->changes) log.info("host", "reload: " + change);
    for (const std::string& name : result->need_restart)
      log.warn("host", "reload: needs a restart: " + name);
    log.info("host", "reloaded",
             {{"config", parts_.config.source}, {"changes", result->changes.size()}});
    restart_needed_.set(static_cast<double>(result->need_restart.size()));
  } else {
    log.error("host", "reload failed; the previous configuration stays in force",
              {{"why", result.error()}});
  }
  last_successful_.set(result ? 1 : 0);
  (result ? applied_ : failed_).add();
}

}  // namespace muster::host
