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
#include "service/table_changes.hpp"

#include <base/ascii.hpp>
#include <base/threads.hpp>
#include <client/secret.hpp>

#include <muster/protocol/messages/reload_request.hpp>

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
// How long a staged configuration waits, beyond the time that other hosts may need to try theirs.
constexpr std::chrono::minutes staged_lifetime{2};

ReloadOrder reload_order_of(const protocol::ReloadRequest& asked) {
  const std::int32_t seconds =
      asked.try_for_s > 0 ? std::min(asked.try_for_s, max_try_for_s) : default_try_for_s;
  return {asked.force,
          asked.dry_run,
          asked.stage,
          asked.discard,
          asked.ticket,
          std::chrono::seconds(seconds),
          std::string(asked.host)};
}

std::string first_groups(std::vector<std::string> lines, std::size_t most_listed = 20) {
  if (const std::size_t count = lines.size(); count > most_listed) {
    lines.resize(most_listed);
    lines.push_back("and " + std::to_string(count - most_listed) + " more");
  }
  std::string text;
  for (const std::string& line : lines) text += "\n  " + line;
  return text;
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
  std::ranges::copy(configured.warnings, std::back_inserter(report.warnings));
  OptionsInput& input = configured.input;
  if (!deferred.changes.empty()) input.features = initial.features;
  const auto is_deferred = [&](const ConfiguredValue& value) {
    return deferred.options.contains(value.name) && running->find(value.name) == nullptr;
  };
  std::erase_if(input.values, is_deferred);
  for (GroupTable& table : input.group_tables) std::erase_if(table.configs, is_deferred);
  const auto complete = Options::build(input);
  if (!complete) return std::unexpected(complete.error().to_string());
  std::ranges::copy((*complete)->warnings(), std::back_inserter(report.warnings));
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
      report.changes.push_back(name + " = " +
                               client::quotable(name, (*complete)->shown(name, text.value_or(""))));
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
    } else if (!difference(*former, *assignor).empty()) {
      std::string detail = " (" + difference(*former, *assignor) + " changed)";
      if (former->build != assignor->build)
        detail +=
            " from " + base::short_hash(former->build) + " to " + base::short_hash(assignor->build);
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

// Reports what the tables change. It fails if a group's configs from several sources would
// contradict each other. With `force` that is only a warning.
std::expected<void, std::string> check_tables(const ReloadScope& scope, const ReloadOrder& order,
                                              ReloadReport& report) {
  TableChanges found = find_table_changes(scope);
  const auto warn = [&](const std::string& what, const std::vector<std::string>& lines) {
    if (!lines.empty()) report.warnings.push_back(what + first_groups(lines));
    return !lines.empty();
  };
  if (warn("these groups would get configs that contradict each other:", found.invalid) &&
      !order.force) {
    return std::unexpected(report.warnings.back() +
                           "\ncorrect it, or apply it regardless with `muster reload --force`");
  }
  warn("these [[group]] tables match no group:", found.unmatched);
  warn(
      "these groups keep a config that is not from the file; `muster group config --delete` "
      "removes it:",
      found.overridden);
  if (!scope.changes_tables) return {};
  const std::size_t count = found.changed.size();
  report.changes_assignors = true;
  report.changes.push_back("the [[group]] tables change the configs of " + std::to_string(count) +
                           (count == 1 ? " group" : " groups"));
  const std::size_t listed = std::min<std::size_t>(count, order.dry_run ? 1000 : 20);
  std::ranges::move(std::span(found.changed).first(listed), std::back_inserter(report.changes));
  if (listed < count)
    report.changes.push_back("and " + std::to_string(count - listed) + " more groups");
  return {};
}

// Fails if a group would lose an assignor that it chose. With `force` that is only a warning.
std::expected<void, std::string> check_choices(const ReloadScope& scope, bool force,
                                               ReloadReport& report) {
  const auto displaced =
      find_displaced_groups(scope.before, scope.after, scope.stored, scope.dispatcher);
  if (!displaced || !displaced->existing.empty()) {
    const std::string what =
        displaced ? "this configuration takes groups from the assignors that they chose:" +
                        first_groups(displaced->existing)
                  : displaced.error();
    if (!force) {
      return std::unexpected(what +
                             "\nkeep those assignors available under their names, or apply it "
                             "regardless with `muster reload --force`");
    }
    report.warnings.push_back(what);
  }
  if (displaced && !displaced->configured.empty()) {
    report.warnings.push_back("these configs lose their assignors, but their groups do not exist:" +
                              first_groups(displaced->configured));
  }
  return {};
}

// Fails if a new assignor does where the one in force works. With `force` that is only a warning.
std::expected<void, std::string> check_assignors(const ReloadScope& scope, const ReloadOrder& order,
                                                 ReloadReport& report) {
  using Kind = GroupVerdict::Kind;
  report.check = check_on_live_groups(scope, {order.try_for, order.dry_run});
  if (scope.stopped) return std::unexpected("the host is shutting down");
  const auto warn = [&](Kind kind, const std::string& what) {
    constexpr std::size_t most_listed = 5;
    const std::string groups = first_groups(report.check.lines(kind), most_listed);
    if (!groups.empty()) report.warnings.push_back(what + groups);
    return !groups.empty();
  };
  if (warn(Kind::breaks, "this configuration fails on groups for which the running one works:") &&
      !order.force) {
    return std::unexpected(report.warnings.back() +
                           "\ncorrect it, or apply it regardless with `muster reload --force`");
  }
  warn(Kind::fails_as_before, "both this configuration and the running one fail on these groups:");
  warn(Kind::works, "this configuration needs attention in these groups:");
  warn(Kind::untried, "it is unknown whether this configuration works for these groups:");
  if (const std::size_t count = report.check.silent_shards; count != 0) {
    report.warnings.push_back(
        std::to_string(count) +
        " of the shards are not available, so nothing was tried on their groups");
  }
  return {};
}

// Returns false if a shard has not handled the new configuration in time.
// The empty id stands for all groups.
bool reconfigure_shards(const Dispatcher& dispatcher,
                        const std::vector<std::string>& groups = {""}) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(5);
  std::vector<std::future<void>> turns;
  for (Space* const space : dispatcher.spaces()) {
    for (const std::string& group : groups) {
      if (group.empty() || space == dispatcher.spaces().front()) space->reconfigured(group);
    }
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

// A group freezes if its assignor may withhold partitions and is suddenly missing. So where the
// file drops that assignor on purpose, its groups first turn to the default while it is still
// loaded.
void release_groups(const Reloader::Parts& host, const AssignorList& next,
                    const std::shared_ptr<const Options>& options,
                    const std::atomic<bool>& stopped) {
  const AssignorList in_force = host.instances.assignor_instances().in_force();
  const Options& stored = *host.composition.options;
  const auto running = stored.latest();
  const auto groups =
      find_released_groups({ReloadSide({in_force, *running}), ReloadSide({next, *options}), stored,
                            host.dispatcher, stopped});
  if (groups.empty()) return;
  AssignorList both = next;
  std::ranges::copy_if(in_force, std::back_inserter(both),
                       [&](const auto& former) { return !find_namesake(next, *former); });
  host.instances.switch_to(std::move(both), options);
  reconfigure_shards(host.dispatcher, groups);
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

void Reloader::reload(ReplyTo to, ReloadOrder order) {
  thread_->post(this, [this, to = std::move(to), order = std::move(order)] {
    if (stopped_) {
      return respond_to_reload(to, {Error::coordinator_not_available, "the host is shutting down"},
                               order.host);
    }
    ReloadReport report{.is_dry_run = order.dry_run};
    std::expected<void, std::string> result;
    try {
      result = attempt(order, report);
    } catch (const std::exception& error) {
      result = std::unexpected(error.what());
    }
    if (!result) {
      report.error = Error::invalid_config;
      report.why = result.error();
    }
    record(order, report);
    respond_to_reload(to, report, order.host);
  });
}

void Reloader::serve(const muster_request& request, ReplyTo to) {
  const Bytes body = from_abi(request.body);
  const auto asked = protocol::decode<protocol::ReloadRequest>(body, request.version);
  if (!asked) return respond_to_reload(to, {Error::invalid_request, "the request is malformed"});
  if (!asked->host.empty()) return serve_named(body, std::move(to), true);
  if (from_abi(request.client_host) == local_client_host) {
    return reload(std::move(to), reload_order_of(*asked));
  }
  respond_to_reload(to, {Error::cluster_authorization_failed,
                         "a reload is accepted only on the host's local socket; use "
                         "--data-dir on its machine, send SIGHUP, or add --all"});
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
        {Error::cluster_authorization_failed,
         token ? "the admin token is wrong" : "--all requires admin.token_file on every host"},
        host);
  }
  if (!may_pass_on || host == parts_.deployment.id())
    return reload(std::move(to), reload_order_of(asked));
  parts_.deployment.reload_peer(host, body, [to = std::move(to), host](const auto& response) {
    if (response) return to.body(*response);
    respond_to_reload(to, {Error::network_exception, response.error()}, host);
  });
}

void Reloader::watch_credentials() {
  thread_->post(this, [this] { credentials_.show_expiries(); });
  watcher_ = base::start_periodic_thread(CredentialRenewal::poll_ms, [this](const auto&) {
    thread_->post(this, [this] {
      if (stopped_) return;
      credentials_.poll();
      if (staged_ && std::chrono::steady_clock::now() >= staged_->expiry) staged_.reset();
    });
  });
}

void Reloader::stop() {
  stopped_ = true;
  watcher_ = {};
  thread_->finish();
  staged_.reset();
}

std::shared_ptr<const Registry> Reloader::registry() const {
  const std::lock_guard lock(mutex_);
  return registry_;
}

std::expected<void, std::string> Reloader::attempt(const ReloadOrder& order, ReloadReport& report) {
  if (!order.dry_run && (order.ticket != 0 || order.discard)) {
    if (!staged_ || staged_->report.ticket != order.ticket) {
      return std::unexpected(
          "the configuration that was tried has expired, or another reload has replaced it; reload "
          "again");
    }
    Staged staged = *std::exchange(staged_, std::nullopt);
    if (order.discard) return {};
    report = std::move(staged.report);
    return switch_to(std::move(staged.candidate), report);
  }
  auto candidate = prepare(order, report);
  if (!candidate) return std::unexpected(candidate.error());
  if (order.dry_run) return {};
  staged_.reset();
  if (!order.stage) return switch_to(std::move(*candidate), report);
  report.ticket = ++last_ticket_;
  staged_ = Staged{std::move(*candidate), report,
                   std::chrono::steady_clock::now() + 3 * order.try_for + staged_lifetime};
  return {};
}

std::expected<Reloader::Candidate, std::string> Reloader::prepare(const ReloadOrder& order,
                                                                  ReloadReport& report) {
  auto wanted = read_again(parts_.config.read_from);
  if (!wanted) return std::unexpected(wanted.error());
  report.need_restart = settings_needing_restart(parts_.config, *wanted);

  wanted->bind = parts_.config.bind;
  RegistryEnvironment environment = registry_environment(*wanted);
  environment.executable = "/proc/self/exe";  // the file may have been replaced since the start
  auto plugins = Registry::load(*wanted, environment, registry().get());
  if (!plugins) return std::unexpected(plugins.error().to_string());
  std::ranges::copy((*plugins)->deferred().changes, std::back_inserter(report.need_restart));

  const auto options = reload_options(parts_, *wanted, **plugins, report);
  if (!options) return std::unexpected(options.error());
  AssignorInstances& instances = parts_.instances.assignor_instances();
  auto assignors = instances.prepare(**plugins, *options, &report.warnings);
  if (!assignors) return std::unexpected(assignors.error());
  const AssignorList in_force = instances.in_force();
  report_assignors(in_force, *assignors, report);
  report.changes_assignors = !report.changes.empty();
  if (auto good = parts_.listeners.read_credentials(); !good) return std::unexpected(good.error());

  const Options& stored = *parts_.composition.options;
  const auto running = stored.latest();
  const ReloadScope scope{ReloadSide({in_force, *running}), ReloadSide({*assignors, **options}),
                          stored, parts_.dispatcher, stopped_};
  if (auto good = check_tables(scope, order, report); !good) return std::unexpected(good.error());
  if (auto good = check_choices(scope, order.force, report); !good)
    return std::unexpected(good.error());
  if (auto good = check_assignors(scope, order, report); !good)
    return std::unexpected(good.error());

  Buffer details = host_details(**plugins, *assignors, **options);
  report.assignors = assignors_hash(details).value_or(0);
  std::ranges::move(changed_live_settings(last_applied_, *wanted),
                    std::back_inserter(report.changes));
  for (const PluginStatus& status : (*plugins)->statuses()) {
    if (status.state != LoadState::refused) continue;
    report.changes.push_back("skipped optional plugin '" + status.definition + "': " + status.why);
  }
  return Candidate{std::move(*wanted), std::move(*plugins), *options, std::move(*assignors),
                   std::move(details)};
}

std::expected<void, std::string> Reloader::switch_to(Candidate candidate, ReloadReport& report) {
  for (const std::string& warning : report.warnings) parts_.log.warn("host", warning);
  auto of_files = credentials_.apply(report.warnings);
  if (!of_files) return std::unexpected(of_files.error());

  parts_.log.set_level(static_cast<Severity>(candidate.config.log_level));
  parts_.instances.assignors().set_reassignments_per_second(
      candidate.config.reassignments_per_second);
  switch_assignors(candidate, report);
  std::ranges::move(*of_files, std::back_inserter(report.changes));
  last_applied_ = std::move(candidate.config);
  const std::lock_guard lock(mutex_);
  registry_ = std::move(candidate.plugins);
  return {};
}

// Groups are counted as they reserve their turns, because only a group's protocol knows whether a
// change affects it.
void Reloader::switch_assignors(Candidate& candidate, ReloadReport& report) {
  Instances& instances = parts_.instances;
  const std::uint64_t earlier = instances.assignors().reassignments();
  parts_.deployment.describe_as(std::move(candidate.details));
  release_groups(parts_, candidate.assignors, candidate.options, stopped_);
  instances.switch_to(std::move(candidate.assignors), std::move(candidate.options));
  report.reassigned_groups = 0;
  if (!report.changes_assignors) return;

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

void Reloader::record(const ReloadOrder& order, const ReloadReport& report) {
  Log& log = parts_.log;
  const bool is_good = report.error == Error::none;
  if (order.dry_run)
    return log.info("host", "a dry run of a reload has ended; nothing was changed");
  if (order.discard) return log.info("host", "reload: called off because of another host");
  if (order.stage && is_good) return log.info("host", "reload: waiting for the other hosts");
  for (const std::string& line : report.check.coverage) log.info("host", "reload: " + line);
  if (is_good) {
    for (const std::string& change : report.changes) log.info("host", "reload: " + change);
    for (const std::string& name : report.need_restart)
      log.warn("host", "reload: needs a restart: " + name);
    log.info("host", "reloaded",
             {{"config", parts_.config.source}, {"changes", report.changes.size()}});
    restart_needed_.set(static_cast<double>(report.need_restart.size()));
  } else {
    log.error("host", "reload failed; the previous configuration stays in force",
              {{"why", report.why}});
  }
  last_successful_.set(is_good ? 1 : 0);
  (is_good ? applied_ : failed_).add();
}

}  // namespace muster::host
