#include "author/live_check/scratch_host.hpp"

#include "dispatch/coordinator_kinds.hpp"
#include "runtime/call_reply.hpp"
#include "service/host.hpp"

#include <base/subprocess.hpp>
#include <base/threads.hpp>

#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <fstream>
#include <iomanip>
#include <thread>

namespace muster::host::live_check {
namespace {

constexpr std::chrono::milliseconds poll_pause{5};
// A start probes every plugin, which takes far longer than a request on a busy machine.
constexpr std::int64_t start_ms = 60'000;

// The admin plane is what a host shows its parts to. This one keeps them and opens no port.
struct PartsKeeper final : AdminPlane {
  static inline std::optional<Parts> kept;

  static std::expected<std::unique_ptr<AdminPlane>, std::string> start(const Parts& parts) {
    kept.emplace(parts);
    return std::make_unique<PartsKeeper>();
  }
  [[nodiscard]] std::uint16_t port() const override { return 0; }
};

template <class Value>
Value or_throw(std::expected<Value, ConfigErrors> result) {
  if (!result) throw std::runtime_error(result.error().to_string());
  return std::move(*result);
}

ConfigSource scratch_source(const std::filesystem::path& data_dir) {
  return {std::nullopt,
          {"listener.bind=127.0.0.1:0", "admin.bind=127.0.0.1:0", "bind.store=memory",
           "host.data_dir=" + data_dir.string(), "host.threads=1", "log.level=error",
           "offsets.topic.num.partitions=1"}};
}

HostConfig scratch_config(const ConfigSource& source) {
  HostConfig config = or_throw(load_config(source));
  for (const char* name :
       {"group.initial.rebalance.delay.ms", "group.streams.initial.rebalance.delay.ms"}) {
    config.options.insert(config.options.begin(),
                          ConfiguredValue{name, ValueKind::string, "0", {}, true, {}, true});
  }
  return config;
}

// The host lasts until its process ends.
const Host& start_host(const HostConfig& config, Composition composition) {
  static auto* const started = new Host(config, std::move(composition));
  if (const auto result = started->start(PartsKeeper::start); !result) {
    throw std::runtime_error(result.error());
  }
  return *started;
}

const muster_group_protocol_v1* table_of(const Export& exported) {
  return static_cast<const muster_group_protocol_v1*>(exported.table);
}

bool conflict(const muster_group_protocol_v1& one, const muster_group_protocol_v1& other) {
  for (const muster_api_claim& a : std::span(one.apis, one.api_count)) {
    for (const muster_api_claim& b : std::span(other.apis, other.api_count)) {
      if (a.key != b.key || a.creates != 1) continue;
      if (b.creates == 1 || a.min != b.min || a.max != b.max) return true;
    }
  }
  if (std::string_view(one.shard_space) != other.shard_space) return false;
  for (const muster_type_claim& a : std::span(one.types, one.type_count)) {
    for (const muster_type_claim& b : std::span(other.types, other.type_count)) {
      if (a.first <= b.last && b.first <= a.last) return true;
    }
  }
  return false;
}

Export checked_export(const Registry& registry, const char* interface_id, const std::string& name) {
  const auto plugin = std::ranges::find_if(registry.entries(), &RegistryEntry::preferred);
  for (const Export& exported : registry.find_exports(interface_id)) {
    if (exported.definition == plugin->status.definition && exported.name == name) return exported;
  }
  throw std::runtime_error("the library no longer exports '" + name + "'");
}

HostConfig config_with_broker(ConfigSource source, const std::string& name) {
  HostConfig config = scratch_config(source);
  const auto registry = or_throw(Registry::load(config, registry_environment(config)));
  const Export broker = checked_export(*registry, MUSTER_IFACE_BROKER, name);
  if (broker.table == registry->bound_broker().table) return config;
  source.sets.push_back("bind.broker=" + broker.definition + "/" + name);
  return scratch_config(source);
}

HostConfig config_with_protocol(const ConfigSource& source, const std::string& name) {
  HostConfig config = scratch_config(source);
  const auto registry = or_throw(Registry::load(config, registry_environment(config)));
  const Export checked = checked_export(*registry, MUSTER_IFACE_GROUP_PROTOCOL, name);
  for (const Export& other : registry->bound_groups()) {
    if (other.definition == checked.definition || !conflict(*table_of(checked), *table_of(other))) {
      continue;
    }
    for (PluginDefinition& plugin : config.plugins)
      plugin.enabled &= plugin.name != other.definition;
  }
  // The library's other protocols stay out, since faults are counted by plugin.
  auto& groups = config.bind.groups;
  auto bound = std::ranges::find(groups, checked.definition, &BoundName::name);
  if (bound == groups.end()) bound = groups.emplace(bound);
  bound->name = checked.definition + "/" + name;
  return config;
}

}  // namespace

std::pair<ReplyTo, std::future<OwnedAnswer>> future_reply() {
  const auto promise = std::make_shared<std::promise<OwnedAnswer>>();
  const auto done = [promise](OwnedAnswer answer) {
    answer.join();
    promise->set_value(std::move(answer));
  };
  return {ReplyTo{std::make_shared<CallReply>(done), 0}, promise->get_future()};
}

Buffer Running::call(InternalCall request) const {
  auto [to, answer] = future_reply();
  parts.dispatcher.call(std::move(request), std::move(to));
  return answer.get().body;
}

void Running::create_topic(const std::string& name, std::uint32_t partitions) const {
  during("the creation of the topic " + name, [&] {
    create_topic_of({group_key_type, {}, 1, name, partitions, false}, parts.dispatcher,
                    [](bool) {});
    for (;; std::this_thread::sleep_for(poll_pause)) {
      const SnapshotPtr snapshot = parts.dispatcher.spaces().front()->context().metadata->current();
      if (snapshot->by_name(name) != nullptr) return;
    }
  });
}

void Running::await_ready() const {
  const auto deadline = std::chrono::steady_clock::now() + patience;
  for (Host::Result ready;; std::this_thread::sleep_for(poll_pause)) {
    during("the start", [&] { ready = parts.check_ready(); });
    if (ready) return;
    if (std::chrono::steady_clock::now() > deadline)
      fail("the host is not ready: " + ready.error());
  }
}

ScratchHost::ScratchHost(const Request& request, Subject subject)
    : request_(request), subject_(subject) {
  if (request.needs_upstream) start_upstream();
}

ScratchHost::~ScratchHost() {
  if (upstream_ <= 0) return;
  ::kill(upstream_, SIGKILL);
  base::reap_child(upstream_);
}

void ScratchHost::start_upstream() {
  const store_check::Shared<std::atomic<std::uint16_t>> port;
  upstream_ = ::fork();
  if (upstream_ < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (upstream_ == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    (void)std::signal(SIGPIPE, SIG_IGN);
    try {
      const HostConfig config = scratch_config(scratch_source(folder_.path() / "upstream"));
      *port = start_host(config, or_throw(compose(config, registry_environment(config)))).port();
      for (;;) ::pause();
    } catch (const std::exception& error) {
      (void)std::fprintf(stderr, "%s\n", error.what());
      ::_exit(1);
    }
  }
  while (*port == 0 && !base::child_end(upstream_)) std::this_thread::sleep_for(poll_pause);
  upstream_port_ = *port;
}

Row ScratchHost::run(const std::string& name,
                     const std::function<void(const Running&)>& part) const {
  ConfigSource source = scratch_source(folder_.path() / "data");
  if (request_.needs_upstream) {
    if (upstream_port_ == 0) return {name, "not_checked", "the upstream host did not start"};
    source.sets.push_back("upstream.bootstrap.servers=127.0.0.1:" + std::to_string(upstream_port_));
  }
  source.sets.insert(source.sets.end(), request_.sets.begin(), request_.sets.end());
  source.plugins = {request_.library};
  const bool is_broker = subject_ == Subject::broker;
  const std::string& exported = request_.export_name;

  const auto in_child = [&] {
    Export checked;
    during("the start", [&] {
      constexpr std::int64_t step_ms = 500;
      const std::jthread keeps_parent_waiting = base::start_periodic_thread(
          step_ms, [left_ms = start_ms](const std::stop_token&) mutable {
            if ((left_ms -= step_ms) > 0) during("", [] {});
          });
      try {
        const HostConfig config = is_broker ? config_with_broker(source, exported)
                                            : config_with_protocol(source, exported);
        Composition composition = or_throw(compose(config, registry_environment(config)));
        checked =
            checked_export(*composition.registry,
                           is_broker ? MUSTER_IFACE_BROKER : MUSTER_IFACE_GROUP_PROTOCOL, exported);
        start_host(config, std::move(composition));
      } catch (const std::runtime_error& error) {
        fail(std::string("the host does not start: ") + error.what());
      }
    });
    part({*PartsKeeper::kept, checked.definition, request_.patience});
  };
  const auto [verdict, reason] =
      store_check::run_in_child(request_.patience, in_child, is_broker ? "broker" : "protocol");
  return {name, verdict == store_check::Verdict::passed ? "passed" : "failed", reason};
}

void ScratchHost::save(const std::string& name, const std::vector<std::string>& texts) const {
  std::ofstream out(folder_.path() / name, std::ios::binary);
  for (const std::string& text : texts) out << std::quoted(text) << '\n';
  if (!out.flush()) fail("the check cannot write to " + folder_.path().string());
}

std::vector<std::string> ScratchHost::saved(const std::string& name) const {
  std::ifstream in(folder_.path() / name, std::ios::binary);
  std::vector<std::string> texts;
  for (std::string text; in >> std::quoted(text);) texts.push_back(text);
  return texts;
}

}  // namespace muster::host::live_check
