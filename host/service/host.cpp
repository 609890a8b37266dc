#include "service/host.hpp"

#include "config/muster_apis.hpp"
#include "dispatch/api_versions.hpp"
#include "dispatch/call_service.hpp"
#include "dispatch/find_coordinator.hpp"
#include "dispatch/group_selection.hpp"
#include "dispatch/mirror_topics.hpp"
#include "net/io_pool.hpp"
#include "net/io_service.hpp"
#include "runtime/import_mark.hpp"
#include "runtime/tracked_clock.hpp"
#include "service/broker_needs.hpp"
#include "service/deployment.hpp"
#include "service/drain.hpp"
#include "service/group_overview.hpp"
#include "service/host_observer.hpp"
#include "service/host_status.hpp"
#include "service/instances.hpp"
#include "service/listeners.hpp"
#include "service/node_description.hpp"
#include "service/rehearsal.hpp"
#include "service/relay_guard.hpp"
#include "service/reloader.hpp"
#include "service/startup_log.hpp"
#include "service/state/backups.hpp"
#include "service/storage.hpp"
#include "service/swap_check.hpp"
#include "service/watchdog.hpp"

#include <base/threads.hpp>

#include <chrono>
#include <functional>
#include <future>
#include <thread>

namespace muster::host {
namespace {

LogSettings log_settings(const HostConfig& config, bool silent) {
  LogSettings settings;
  if (silent) settings.sink = [](std::string_view) {};
  settings.least = static_cast<Severity>(config.log_level);
  settings.json = config.log_format == LogFormat::json;
  return settings;
}

std::vector<ListenerSecurity> listener_security(const HostConfig& config) {
  std::vector<ListenerSecurity> all;
  all.reserve(config.listeners.size());
  for (const ListenerConfig& listener : config.listeners) {
    all.push_back({listener.name, (listener.uses_tls ? MUSTER_LISTENER_TLS : 0U) |
                                      (listener.uses_sasl ? MUSTER_LISTENER_SASL : 0U)});
  }
  return all;
}

// No member's session is shorter than this.
std::int64_t shortest_session_ms(const Options& options) {
  std::int64_t shortest = ShardLimits{}.shortest_timeout_ms;
  for (const OptionInfo& option : options.all()) {
    const std::string_view name = option.declaration->name;
    if (option.declaration->scope == MUSTER_OPTION_HOST &&
        name.ends_with(".min.session.timeout.ms"))
      shortest = std::min(shortest, options.int64(name));
  }
  // Shorter timers pace the protocols' own work.
  constexpr std::int64_t shortest_delayed_ms = 1000;
  return std::max(shortest, shortest_delayed_ms);
}

}  // namespace

struct Host::Impl {
  Impl(HostConfig its_config, Composition its_composition, Rehearsal* its_rehearsal)
      : config(std::move(its_config)),
        rehearsal(its_rehearsal),
        log(log_settings(config, rehearsal != nullptr)),
        observer(log, metrics),
        data_folder(config.data_dir, rehearsal != nullptr ? rehearsal->scratch : ""),
        pool(config.threads, config.workers, clock),
        listeners(
            {config, log, metrics, clock, rehearsal != nullptr ? &rehearsal->warnings : nullptr}),
        services({&clock, &log, &metrics, &metadata, config.node_id,
                  [this](std::string_view space, std::uint32_t shard) {
                    return shard_owner(space, shard);
                  },
                  &data_folder, clock.service(), listener_security(config),
                  std::bind_front(&Impl::node_address, this), io.service(), deployment.rollout(),
                  calls.service(), &verdicts, &restore, selection.service(),
                  selection.upstream_service()}),
        composition(std::move(its_composition)) {}

  Result start();
  Result assemble();
  Result select_groups();
  Result create_plugins();
  Result watch_topics();
  Result rehearse();
  Result rehearse_broker();
  void make_dispatcher();
  Space& add_space(const CoordinatorKind& kind, const ProtocolSet& protocols);
  Result listen();
  std::optional<NodeAddress> node_address(std::string_view listener, std::int32_t node);
  Result start_admin();
  std::pair<std::string, std::uint64_t> shard_owner(std::string_view space, std::uint32_t shard);
  void stop();
  void fail(std::string why);

  HostConfig config;
  Rehearsal* rehearsal;  // null if the host is to serve
  SystemClock system_clock;
  TrackedClock clock{system_clock};
  Log log;
  Metrics metrics;
  HostObserver observer;
  DataFolder data_folder;
  IoPool pool;
  Metadata metadata;
  Listeners listeners;
  IoService io{pool, [this](std::uint64_t id) { listeners.server().close_connection(id); }};
  std::vector<std::unique_ptr<Space>> spaces;
  Verdicts verdicts{clock, observer};
  GroupSelection selection{observer};
  std::unique_ptr<Dispatcher> dispatcher;
  Deployment deployment{
      {config, log, metrics, clock, observer, pool, listeners, spaces, selection}};
  CallService calls;
  std::int64_t restored_ms(muster_str space, std::uint32_t shard) {
    const Shard* const found = find_shard(spaces, from_abi(space), shard);
    return found == nullptr ? -1 : found->restored_ms();
  }
  const muster_restore_v1 restore{
      sizeof restore, this,
      [](void* self, muster_str space, std::uint32_t shard) -> std::int32_t {
        return static_cast<Impl*>(self)->restored_ms(space, shard) >= 0 ? 1 : 0;
      },
      [](void* self, muster_str space, std::uint32_t shard) -> std::int64_t {
        Impl& impl = *static_cast<Impl*>(self);
        const std::int64_t ms = impl.restored_ms(space, shard);
        return is_new_restore(ms, impl.clock.wall_ms()) ? ms : 0;
      }};
  Services services;
  std::atomic<std::uint64_t> request_ids{0};
  Composition composition;
  RelayGuard relay_guard{config, composition, [this](std::string why) { fail(std::move(why)); }};
  std::unique_ptr<Instances> instances;
  std::optional<Reloader> reloader;
  std::unique_ptr<GroupOverview> groups;
  std::unique_ptr<ApiVersions> api_versions;
  std::unique_ptr<FindCoordinator> find_coordinator;
  std::unique_ptr<MirrorTopics> mirror;
  std::optional<Watchdog> watchdog;
  std::jthread verdict_ticker;
  std::optional<BrokerNeeds> broker_needs;  // unless no group protocol is bound
  std::jthread needs_ticker;
  std::optional<state::Backups> backups;
  AdminPlane::Start start_admin_plane = nullptr;
  std::unique_ptr<AdminPlane> admin;
  std::atomic<bool> draining{false};
  std::function<void()> on_failure;
  std::mutex failure_mutex;  // guards `failure`
  std::string failure;
};

Host::Host(HostConfig config, Composition composition, Rehearsal* rehearsal)
    : impl_(std::make_unique<Impl>(std::move(config), std::move(composition), rehearsal)) {}

Host::~Host() {
  if (impl_) impl_->stop();
}

Host::Result Host::start(AdminPlane::Start start_admin, std::function<void()> on_failure) {
  impl_->start_admin_plane = start_admin;
  impl_->on_failure = std::move(on_failure);
  return impl_->start();
}

std::string Host::failure() const {
  const std::lock_guard lock(impl_->failure_mutex);
  return impl_->failure;
}

std::uint16_t Host::port() const { return impl_->listeners.bound().front().bound.port; }
std::uint16_t Host::admin_port() const { return impl_->admin ? impl_->admin->port() : 0; }
void Host::reload() { impl_->reloader->reload(); }

void Host::drain(std::int64_t deadline_ms) {
  Impl& host = *impl_;
  drain_host({host.log, host.clock, host.listeners.server(), host.deployment, host.spaces,
              host.mirror.get(), host.draining},
             deadline_ms);
}

bool Host::stop(std::int64_t deadline_ms) {
  const auto stopped = std::make_shared<std::promise<void>>();
  std::thread([impl = impl_.get(), stopped] {
    impl->stop();
    stopped->set_value();
  }).detach();
  if (stopped->get_future().wait_for(std::chrono::milliseconds(deadline_ms)) ==
      std::future_status::ready) {
    return true;
  }
  impl_->log.warn("host", "a plugin is still busy; exiting without waiting for it",
                  {{"waited_ms", deadline_ms}});
  (void)impl_.release();  // whoever is inside needs it
  return false;
}

// Whatever a configuration alone can get wrong belongs here, so that `muster check` finds it.
Host::Result Host::Impl::assemble() {
  if (auto done = check_ports(config); !done) return done;
  if (auto done = state::check_backups(config, *composition.registry); !done) return done;
  if (auto done = select_groups(); !done) return done;
  if (auto done = create_plugins(); !done) return done;
  if (instances->broker().relays() && composition.options->boolean("internal.topics.mirror")) {
    return std::unexpected(
        "internal.topics.mirror cannot be used with an upstream, which owns its internal topics");
  }
  make_dispatcher();
  // The reloader would take a file that appears later for a renewal.
  listeners.prepare_read_token(*composition.options, data_folder);
  reloader.emplace(Reloader::Parts{config, composition, *instances, listeners, deployment, log,
                                   metrics, *dispatcher});
  dispatcher->on_reload(std::bind_front(&Reloader::serve, &*reloader));
  dispatcher->on_describe_hosts(
      [this](const muster_request&, const ReplyTo& to) { deployment.describe(to); },
      services.authorize());
  for (const auto& [name, protocols] : instances->protocols()) {
    const CoordinatorKind* const kind = instances->coordinators().of_space(name);
    if (kind == nullptr)
      return std::unexpected("no plugin declares a coordinator for the shard space '" + name + "'");
    if (auto why = dispatcher->add_space(add_space(*kind, protocols)); !why.empty())
      return std::unexpected(why);
  }
  groups = std::make_unique<GroupOverview>(metrics, *spaces.front());
  if (auto done = dispatcher->finish(); !done) return done;
  if (!composition.registry->bound_groups().empty()) {
    find_coordinator->set_caller(broker_needs.emplace(
        instances->broker(), *dispatcher, *instances->coordinators().of_space("groups"), log));
  }
  for (const std::string& missing : missing_features(instances->broker(), dispatcher->apis())) {
    rehearsal != nullptr ? rehearsal->warnings.push_back(missing) : log.warn("host", missing);
  }
  if (auto done = listen(); !done) return done;
  return deployment.prepare(composition, *instances);
}

Host::Result Host::Impl::start() {
  log_startup(log, config, composition);
  if (auto done = assemble(); !done) return done;
  if (rehearsal != nullptr) return rehearse();
  if (auto done = relay_guard.check(false); !done) return done;
  if (auto done = relay_guard.remember(data_folder); !done) log.warn("host", done.error());

  if (auto done = deployment.join(*dispatcher, std::bind_front(&Impl::fail, this),
                                  std::bind_front(&Reloader::serve_peer, &*reloader));
      !done)
    return done;
  if (auto done = watch_topics(); !done) return done;
  const Broker& broker = instances->broker();
  pool.on_pause([this](std::int64_t ms) {
    log.warn("net", "the process was paused; extending sessions", {{"ms", ms}});
    for (const auto& space : spaces) {
      for (std::uint32_t i = 0; i < space->size(); ++i) space->shard(i).paused(ms);
    }
  });
  watchdog.emplace(log, config.callback_deadline_ms);
  pool.start();
  if (dispatcher->verdicts() != nullptr) {
    verdict_ticker =
        base::start_periodic_thread(Verdicts::tick_ms, [this](const auto&) { verdicts.tick(); });
  }
  for (const auto& space : spaces) {
    if (auto why = space->open(); !why.empty()) return std::unexpected(why);
  }
  if (auto done = start_admin(); !done) return done;
  if (!broker.relays()) describe_log_dirs(instances->node_configs(), *dispatcher, config.data_dir);
  calls.open(*dispatcher);
  if (broker_needs) {
    broker_needs->tick();
    needs_ticker = base::start_periodic_thread(BrokerNeeds::tick_ms,
                                               [this](const auto&) { broker_needs->tick(); });
  }
  listeners.accept();
  reloader->watch_credentials();
  if (!config.backup_dir.empty()) {
    backups.emplace(state::Backups::Parts{config, composition, log, metrics, clock,
                                          [this] { return deployment.is_settled(); }});
  }
  return {};
}

Host::Result Host::Impl::watch_topics() {
  metadata.on_change([this](const std::shared_ptr<const MetadataChange>& change) {
    if (broker_needs) broker_needs->metadata_changed(*change->snapshot);
    if (rehearsal != nullptr) return;
    dispatcher->metadata_changed(*change->snapshot);
    for (const auto& space : spaces) space->metadata_changed(change);
  });
  const Broker& broker = instances->broker();
  if (broker.table->watch(broker.self, metadata.events()) == MUSTER_OK) return {};
  return std::unexpected("the broker '" + broker.name +
                         "' failed to start watching topic metadata");
}

Host::Result Host::Impl::rehearse() {
  if (auto done = start_admin(); !done) return done;
  if (auto done = check_plugins(*rehearsal, composition, services); !done) return done;
  if (auto done = relay_guard.check(!rehearsal->repeats_start); !done) return done;
  if (rehearsal->repeats_start) return {};
  if (auto done = rehearse_broker(); !done) return done;
  return deployment.rehearse(rehearsal->warnings);
}

// A rehearsal sees the broker's real topics only if that keeps no data yet.
Host::Result Host::Impl::rehearse_broker() {
  if (!broker_needs || broker_needs->check()) return {};
  const Broker& broker = instances->broker();
  const bool can_watch = broker.self != nullptr && !broker.relays();
  if (auto done = can_watch ? watch_topics() : Result(); !done) return done;
  auto met = broker_needs->check();
  std::error_code ignored;
  if (met) return {};
  if (can_watch && !exists(config.data_dir / broker.name, ignored)) return met;
  rehearsal->warnings.push_back("as far as this check can tell without the broker's data, " +
                                met.error());
  return {};
}

Host::Result Host::Impl::select_groups() {
  // The plugin that declares this option also knows each group's side.
  const OptionInfo* const option = composition.options->find("upstream.offsets.name");
  const auto declares_it = [&](const Export& bound) {
    return option != nullptr && std::ranges::count(option->declared_by, bound.definition) != 0;
  };
  const bool has_sides = std::ranges::any_of(composition.registry->bound_groups(), declares_it);
  if (has_sides) selection.keep_offsets_upstream();
  GroupPatterns patterns = group_patterns(*composition.options);
  if (!patterns) return {};
  const Export& broker = composition.registry->bound_broker();
  if (!is_relaying(static_cast<const muster_broker_v1*>(broker.table))) {
    return std::unexpected("upstream.groups is set, but the broker '" + broker.definition +
                           "' relays to no Kafka cluster; set upstream.bootstrap.servers");
  }
  if (!has_sides) {
    return std::unexpected(
        "upstream.groups needs the offsets on the upstream; bind the plugin upstream-offsets");
  }
  return selection.set_patterns(std::move(patterns));
}

Host::Result Host::Impl::create_plugins() {
  for (const PluginStatus& status : composition.registry->statuses()) {
    if (status.state != LoadState::refused) continue;
    log.warn("host", "skipped an optional plugin",
             {{"plugin", status.definition}, {"why", status.why}});
  }
  instances =
      std::make_unique<Instances>(*composition.registry, *composition.options, services, config);
  if (config.check_border) instances->check_border(observer, clock);
  instances->on_assignors([this](const auto& names) { observer.assignors_loaded(names); });
  // The space of groups comes first.
  instances->on_group_changed([this](std::string_view group) { spaces[0]->reconfigured(group); });
  instances->check_swaps_with([this](std::string_view group, const auto& from, const auto& to) {
    return check_swap(*dispatcher, pool, *composition.options, group, from, to);
  });
  const std::string& store = composition.registry->bound_store().definition;
  data_folder.protect({store, composition.registry->bound_broker().definition});
  if (shared_store_of(*composition.registry) != nullptr) {
    if (auto done = data_folder.use_shared_store(store); !done) return done;
  }
  if (rehearsal != nullptr) instances->leave_uncreated(rehearsal->uncreated);
  std::string why = instances->create();
  if (why.empty() && rehearsal == nullptr) {
    for (const std::string& warning : data_folder.record_state()) log.warn("host", warning);
  }
  if (why.empty()) return {};
  // What the plugin says of it is only that there is no folder.
  return std::unexpected(data_folder.fault().empty() ? why : data_folder.fault());
}

void Host::Impl::make_dispatcher() {
  const Broker& broker = instances->broker();
  BytesCollector cluster_id;
  if (broker.self != nullptr && offers(broker.table, &muster_broker_v1::cluster_id)) {
    broker.table->cluster_id(broker.self, cluster_id.sink());
  }
  api_versions = std::make_unique<ApiVersions>(composition.options->features(), cluster_id.text(),
                                               config.node_id, selection.patterns().has_value());
  FindCoordinator::Parts find;
  find.kinds = instances->coordinators().kinds();
  find.metadata = &metadata;
  find.node = services.node();
  find.authorize = services.authorize();
  find_coordinator = std::make_unique<FindCoordinator>(find);
  // A host that copies the ACLs must still ask about the clients of one that does not.
  const bool can_ask = broker.relays() && offers(broker.table, &muster_broker_v1::ask);
  dispatcher = std::make_unique<Dispatcher>(DispatcherParts{
      broker, &metadata, &request_ids, api_versions.get(), find_coordinator.get(),
      [this](std::uint64_t connection) { listeners.server().close_connection(connection); },
      can_ask ? &verdicts : nullptr, broker.asks() ? deployment.id() : ""});
  dispatcher->set_limits(config.limits);
  dispatcher->set_executor(pool);
  if (selection.patterns()) dispatcher->set_selection(selection);
  for (const ListenerConfig& listener : config.listeners) {
    if (listener.uses_sasl) dispatcher->add_sasl_listener(listener.name);
  }
  find_coordinator->set_caller(*dispatcher);
  if (composition.options->boolean("internal.topics.mirror")) {
    mirror = std::make_unique<MirrorTopics>(
        MirrorTopics::Parts{dispatcher.get(), &pool, &clock, &metadata, &observer, find.kinds});
  } else if (!broker.relays()) {
    for (const CoordinatorKind& kind : find.kinds) dispatcher->add_unmirrored(kind.topic, observer);
  }
}

Space& Host::Impl::add_space(const CoordinatorKind& kind, const ProtocolSet& protocols) {
  SpaceContext context;
  context.name = kind.space;
  context.internal_topic = kind.topic;
  context.mirror = mirror.get();
  context.shard_count = config.shard_count;
  context.protocols = &protocols;
  context.store = instances->store().table;
  context.shared_store = shared_store_of(*composition.registry);
  context.store_self = instances->store().self;
  context.store_name = composition.registry->bound_store().definition;
  context.clock = &clock;
  context.executor = &pool;
  context.caller = dispatcher.get();
  context.observer = &observer;
  context.metadata = &metadata;
  context.assignors = &instances->assignors();
  context.request_ids = &request_ids;
  context.authorize = services.authorize();
  context.limits.uncommitted_bytes = config.limits.shard_uncommitted_bytes;
  context.limits.uncommitted_ms = config.limits.shard_uncommitted_ms;
  context.limits.assignor_deadline_ms = config.assignor_deadline_ms;
  context.limits.shortest_timeout_ms = shortest_session_ms(*composition.options);
  context.is_default = std::bind_front(&Options::is_default, composition.options.get());
  if (context.name == "groups") {
    context.is_traced = std::bind_front(&Options::boolean, composition.options.get(), trace_option);
    if (context.shared_store != nullptr) {
      context.judge_relay_mark = std::bind_front(&RelayGuard::judge_shard, &relay_guard);
    }
  }
  context.default_assignor = [&options = *composition.options](std::string_view interface_id) {
    for (const OptionInfo& option : options.all()) {
      const muster_option& declared = *option.declaration;
      if (declared.type != MUSTER_OPTION_LIST || declared.names == nullptr ||
          declared.names != interface_id ||
          !std::string_view(declared.name).ends_with(".assignors")) {
        continue;
      }
      if (const auto names = options.list(declared.name); !names.empty()) return names.front();
    }
    return std::string();
  };
  context.awaits_metadata = instances->broker().relays();
  return *spaces.emplace_back(std::make_unique<Space>(std::move(context)));
}

Host::Result Host::Impl::listen() {
  const ServerParts server{&pool, dispatcher.get(), &observer, &clock, &request_ids};
  if (auto done = listeners.open(server, instances->broker(), *composition.options); !done)
    return done;
  std::vector<NodeAddress> addresses;
  for (const BoundListener& listener : listeners.bound()) {
    addresses.push_back({listener.config.name, listener.advertised.host, listener.advertised.port});
  }
  describe_node(instances->node_configs(), config.node_id, listeners.bound());
  services.set_addresses(std::move(addresses));
  if (rehearsal == nullptr) listeners.open_local_socket(data_folder);
  return {};
}

std::optional<NodeAddress> Host::Impl::node_address(std::string_view listener, std::int32_t node) {
  const auto address = listeners.node_address(listener, node);
  if (!address) return std::nullopt;
  return NodeAddress{std::string(listener), address->host, address->port};
}

Host::Result Host::Impl::start_admin() {
  if (!config.admin) return {};
  if (rehearsal != nullptr) return listeners.try_admin_port();
  const StatusParts status{draining,
                           *watchdog,
                           *composition.registry,
                           *instances,
                           broker_needs,
                           deployment,
                           spaces,
                           dispatcher->verdicts(),
                           pool,
                           listeners,
                           clock,
                           *groups,
                           observer,
                           metrics};
  auto plane = start_admin_plane(
      {config, clock, log, metrics, observer, listeners, *dispatcher, deployment, *instances,
       *reloader, [status] { return check_host_ready(status); },
       [status] { return scrape_metrics(status); }, [this] { return watchdog->check(); }});
  if (!plane) return std::unexpected(plane.error());
  admin = std::move(*plane);
  return {};
}

std::pair<std::string, std::uint64_t> Host::Impl::shard_owner(std::string_view space,
                                                              std::uint32_t shard) {
  const BoundStore& store = instances->store();
  BytesCollector elsewhere;
  if (offers(store.table, &muster_store_v1::owner)) {
    store.table->owner(store.self, to_abi(space), shard, elsewhere.sink());
  }
  const Shard* const found = find_shard(spaces, space, shard);
  return {elsewhere.text(), found != nullptr ? found->epoch() : 0};
}

void Host::Impl::fail(std::string why) {
  log.error("host", "cannot go on", {{"why", why}});
  {
    const std::lock_guard lock(failure_mutex);
    failure = std::move(why);
  }
  if (on_failure) on_failure();
}

void Host::Impl::stop() {
  admin.reset();
  backups.reset();
  if (reloader) reloader->stop();
  verdict_ticker = {};
  needs_ticker = {};
  deployment.stop();
  watchdog.reset();
  pool.stop();
  calls.close();
  listeners.close();
  for (const auto& space : spaces) {
    for (std::uint32_t i = 0; i < space->size(); ++i) space->shard(i).close();
  }
  instances.reset();
  spaces.clear();
  relay_guard.stop();
}

}  // namespace muster::host
