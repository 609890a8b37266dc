#include "gateway.hpp"

#include <algorithm>

#include <base/durable_file.hpp>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>

#include "service/config_resources.hpp"
#include "service/host_calls.hpp"
#include "service/leader_calls.hpp"
#include "service/setup_check.hpp"

namespace muster::gateway {
namespace {

constexpr std::chrono::milliseconds outage_retry{500};

std::filesystem::path cluster_id_path(const sdk::Host& host) {
  return std::filesystem::path(host.data_folder()) / "cluster.id";
}

constexpr std::string_view lost_id_remedy =
    "write into it the id of the cluster that this data directory belongs to, or delete it to "
    "accept the cluster at upstream.bootstrap.servers";

// Returns nothing if no cluster has been served yet. An empty line is a cluster that has no id.
std::optional<std::string> stored_cluster_id(const std::filesystem::path& file) {
  auto id = base::read_stored_line(file, lost_id_remedy);
  if (!id) throw sdk::Failure(MUSTER_UNAVAILABLE, id.error());
  return *std::move(id);
}

Settings checked_settings(const sdk::Host& host, const sdk::Options& values) {
  Settings settings = Settings::read(values);
  settings.check_listeners(host.listeners());
  settings.check_selection(host);
  return settings;
}

}  // namespace

Gateway::Gateway(const sdk::Host& host, const sdk::Options& values)
    : host_(host),
      settings_(checked_settings(host, values)),
      acl_settings_(AclSettings::read(values)),
      cluster_id_file_(cluster_id_path(host)),
      up_(host.gauge("muster_gateway_upstream_up",
                     "1 if the upstream responded to the latest request for metadata")),
      brokers_(host.gauge("muster_gateway_upstream_brokers",
                          "Brokers that the upstream lists as up, or 0 while it is down")),
      cluster_id_(stored_cluster_id(cluster_id_file_)),
      upstream_(host, settings_,
                {[this](const client::Topology& topology) { return vet_cluster(topology); },
                 [this](const client::Routes::Refresh& result) { refreshed(result); }}),
      relay_(
          host, upstream_, [this] { authorization_->acls_changed(); },
          acl_settings_.asks ? Login::Accepts::any : Login::Accepts::named) {
  try {
    authorization_ = Authorization::create(host, acl_settings_, settings_, upstream_, relay_);
    try_upstream();
  } catch (...) {
    upstream_.stop();
    throw;
  }
}

void Gateway::try_upstream() {
  const auto topology = first_contact(upstream_, settings_);
  if (!topology && topology.error().cause == client::Cause::unreachable) return;
  const std::vector<std::string> problems =
      topology ? authorization_->check() : std::vector{topology.error().what};
  if (problems.empty()) return excluded_.require_none();
  std::string all;
  for (const std::string& problem : problems) all.append(all.empty() ? "" : "; ").append(problem);
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "cannot use the upstream: " + all);
}

void Gateway::watch(const sdk::MetadataEvents& events) {
  if (!serving_) {
    if (auto loop = own_address(host_, settings_))
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, *loop);
  }
  upstream_.start_logging();
  upstream_.after({}, [this, events] {
    topics_.emplace(host_, settings_, upstream_, events);
    const auto topology = upstream_.routes().topology();
    if (!topology) return upstream_.routes().refresh();
    host_.info("coordinating for upstream cluster id=", topology->cluster_id,
               " brokers=", topology->brokers.size());
    announce(*topology);
  });
  upstream_.every(settings_.metadata_interval, [this] { upstream_.routes().refresh(); });
  authorization_->start();
  excluded_.start();
}

client::Result<void> Gateway::vet_cluster(const client::Topology& topology) {
  const std::lock_guard lock(mutex_);
  if (!cluster_id_) {
    const auto stored = base::replace_file(cluster_id_file_, topology.cluster_id + '\n');
    if (!stored) return client::fail(client::Cause::settings, stored.error());
    cluster_id_ = topology.cluster_id;
  }
  if (topology.cluster_id == cluster_id_) return {};
  serving_ = false;
  if (cluster_id_->empty()) {
    return client::fail(
        client::Cause::settings,
        sdk::text("the upstream is cluster ", topology.cluster_id, ", but the id in ",
                  cluster_id_file_.string(), " is empty; ", lost_id_remedy));
  }
  return client::fail(
      client::Cause::settings,
      sdk::text("the upstream is cluster ", topology.cluster_id,
                ", but the groups in this data directory belong to cluster ", *cluster_id_, " (",
                cluster_id_file_.string(),
                "); set upstream.bootstrap.servers to that cluster, or use a new data directory"));
}

void Gateway::refreshed(const client::Routes::Refresh& result) {
  // One silent broker can fail a refresh, and must not fail /readyz. The retry avoids that broker.
  const bool may_be_one_broker =
      !result && result.error().cause == client::Cause::unreachable && brokers_shown_ != 0;
  const std::size_t brokers = result ? (*result)->brokers.size() : 0;
  up_.add((brokers != 0 ? 1 : 0) - (brokers_shown_ != 0 ? 1 : 0));
  brokers_.add(static_cast<double>(brokers) - static_cast<double>(brokers_shown_));
  brokers_shown_ = brokers;
  if (result) serving_ = true;
  // A SASL listener closes the connection at a request without a login, and gives no reason.
  const bool may_need_login = !result && result.error().sent && !upstream_.uses_sasl() && !serving_;
  if (!may_be_one_broker)
    report(result ? "" : result.error().what + (may_need_login ? "; does it require SASL?" : ""));
  if (!topics_) return;
  if (result) return announce(**result);
  topics_->interrupt();
  // A refused login is not repeated at this pace, since the brokers log each one.
  if (result.error().cause != client::Cause::unreachable || std::exchange(retry_due_, true)) return;
  upstream_.after(outage_retry, [this] {
    retry_due_ = false;
    upstream_.routes().refresh();
  });
}

void Gateway::announce(const client::Topology& topology) {
  broker_watch_.update(topology);
  topics_->update(topology);
  authorization_->update(topology);
}

void Gateway::report(const std::string& trouble) {
  {
    const std::lock_guard lock(mutex_);
    trouble_ = trouble;
  }
  if (!topics_) return;
  if (trouble.empty()) {
    if (std::exchange(recovery_due_, false)) host_.info("the upstream is available");
    return;
  }
  if (!trouble_log_.allows(host_.monotonic_us() / 1000)) return;
  recovery_due_ = true;
  host_.error("the upstream is not available, and Muster keeps trying: ", trouble);
}

void Gateway::handle(const sdk::Request& request, sdk::Answer answer) {
  const std::int16_t api_key = request.api_key();
  const bool asks_versions = api_key == protocol::api::api_versions;
  const bool from_gateway =
      request.client_id() == service_client_id || request.client_id() == upstream::store_client_id;
  if (asks_versions && (from_gateway || (request.from_host() && !serving_))) {
    return answer.body(from_gateway ? upstream_.introduction(request)
                                    : own_api_versions(request.version()));
  }
  if (!serving_) return answer.close();
  if (const auto refusal = offsets_guard_.refusal(request)) return answer.body(*refusal);
  if (api_key == protocol::api::list_config_resources) {
    return list_configs(request, std::move(answer));
  }
  // The host reads for a client with the service principal's rights, and the client's own may be
  // gone.
  if (api_key == protocol::api::fetch && request.from_host() &&
      !upstream_client_id(request).empty() && !authorization_->admits_read()) {
    return answer.close();
  }
  if (request.from_host() || (request.connection() == 0 && may_call_for_client(request))) {
    return serve_host(upstream_, relay_, request, std::move(answer));
  }
  const bool logs_in = asks_versions || is_sasl_api(api_key);
  if (request.connection() == 0 || excluded_.holds_clients_off() ||
      !(logs_in || authorization_->admits(request))) {
    return answer.close();
  }
  if (api_key == protocol::api::find_coordinator) authorization_->saw_group_client(request);
  relay_.handle(request, std::move(answer));
}

sdk::Verdict Gateway::acls_allow(const sdk::Principal& who, sdk::Operation operation,
                                 sdk::Resource type, std::string_view name) const {
  // A client in the hosts' group could take shards, and a placeholder there would keep hosts out.
  if (settings_.has_cluster_name && type == sdk::Resource::group && upstream::is_state_name(name)) {
    return sdk::Verdict::denied;
  }
  return authorization_->verdict(who, operation, type, name);
}

bool Gateway::acls_ready() const { return serving_ && authorization_->judges_names(); }

void Gateway::ask_verdicts(const sdk::Request& client, std::span<const muster_question> questions,
                           bool is_refresh, sdk::VerdictSink out) {
  if (serving_) authorization_->ask(client, questions, is_refresh, std::move(out));
}

// Without a verdict the connection is closed, because clients retry no error of this API.
void Gateway::list_configs(const sdk::Request& request, sdk::Answer answer) {
  const probes::Question right{sdk::Operation::describe_configs, sdk::Resource::cluster,
                               std::string(acls::cluster_name)};
  auto list = [this, version = request.version(),
               body = protocol::Buffer(request.body().begin(), request.body().end()),
               held = std::move(answer)](std::span<const sdk::Verdict> verdicts) mutable {
    if (verdicts.front() == sdk::Verdict::unknown) return held.close();
    list_config_resources(upstream_, body, version, verdicts.front() == sdk::Verdict::allowed,
                          std::move(held));
  };
  if (request.from_host()) return list(std::array{sdk::Verdict::allowed});
  if (!sdk::is_handle(request.principal()) && !acls_ready()) return;
  const sdk::Verdict known = acls_allow({request.principal(), request.client_host()},
                                        right.operation, right.type, right.name);
  if (known != sdk::Verdict::ask) return list(std::array{known});
  if (request.connection() == 0 || !authorization_->admits(request)) return;
  relay_.ask(request, {probes::Plan({right}), std::move(list)});
}

// A plugin's call in a client's name would get the service principal's rights. Only the search for
// a group's coordinator is served, with the check that the upstream would make. For a handle the
// host has made it.
bool Gateway::may_call_for_client(const sdk::Request& request) const {
  if (request.api_key() != protocol::api::find_coordinator) return false;
  auto find = protocol::decode<protocol::FindCoordinatorRequest>(request.body(), request.version());
  if (!find || find->key_type != 0) return false;
  if (sdk::is_handle(request.principal())) return authorization_->asks();
  if (!acls_ready()) return false;
  constexpr std::int16_t first_batched = 4;
  if (request.version() < first_batched) find->coordinator_keys = {find->key};
  return std::ranges::all_of(find->coordinator_keys, [&](std::string_view group) {
    return authorization_->verdict({request.principal(), request.client_host()},
                                   sdk::Operation::describe, sdk::Resource::group,
                                   group) == sdk::Verdict::allowed;
  });
}

void Gateway::cluster_id(sdk::BytesSink& out) const {
  const std::lock_guard lock(mutex_);
  if (cluster_id_) out.write(std::string_view(*cluster_id_));
}

std::int32_t Gateway::upstream_coordinator(std::string_view group) const {
  const auto topology = upstream_.routes().topology();
  return topology ? topology->coordinator_of(group) : MUSTER_NO_NODE;
}

void Gateway::reload_secrets() {
  Secrets secrets = settings_.read_secrets();
  try_secrets(upstream_, secrets);
  upstream_.replace(std::move(secrets));
  upstream_.routes().refresh();
}

std::string Gateway::not_ready() const {
  const std::lock_guard lock(mutex_);
  if (!trouble_.empty()) return "the upstream is not available: " + trouble_;
  if (std::string why = broker_watch_.trouble(); !why.empty()) return why;
  if (std::string why = upstream_.relay_trouble(); !why.empty()) return why;
  if (std::string why = excluded_.not_ready(); !why.empty()) return why;
  return authorization_->not_ready();
}

void Gateway::check_setup(const sdk::Host& host, const sdk::Options& values,
                          const sdk::Findings& findings) {
  try {
    check_upstream(host, checked_settings(host, values), AclSettings::read(values),
                   Trial::read(values), findings);
  } catch (const sdk::Failure& failure) {
    findings.damage(failure.what());
  }
}

void Gateway::verify(const sdk::Host& host, const sdk::Options& /*values*/,
                     const sdk::Findings& findings) {
  const std::filesystem::path file = cluster_id_path(host);
  const auto id = base::read_stored_line(file, lost_id_remedy);
  if (!id) return findings.damage(id.error());
  if (*id) findings.note(sdk::text(file.string(), " names the upstream cluster ", **id));
}

}  // namespace muster::gateway
