#include "service/host_observer.hpp"

#include "net/io_pool.hpp"
#include "observe/valid_text.hpp"
#include "service/version.hpp"

#include <base/export_name.hpp>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>

#include <bit>

namespace muster::host {
namespace {

constexpr auto latency_bounds = [] {
  std::array<double, latency_bounds_us.size()> seconds{};
  for (std::size_t i = 0; i < seconds.size(); ++i) {
    seconds[i] = static_cast<double>(latency_bounds_us[i]) / 1e6;
  }
  return seconds;
}();
static_assert(latency_bounds.size() <= Histogram::max_bounds);

Counter& commit_failures(Metrics& metrics, std::string_view labels) {
  return metrics.counter(
      {"muster_store_commit_failures_total", "Batches that the store did not commit", labels});
}

MetricName plugin_faults_metric(std::string_view labels) {
  return {"muster_plugin_faults_total", "Plugin callbacks that failed or violated the plugin ABI",
          labels};
}

// Muster's own APIs and those of plugins are known by their key.
std::string api_label(std::int16_t key) {
  const protocol::ApiInfo* const api = protocol::find_api(key);
  return metric_label("api", api != nullptr ? std::string(api->name) : std::to_string(key));
}

std::string error_label(std::int16_t code) {
  return metric_label("error", code == ApiTotals::other_error
                                   ? "OTHER"
                                   : protocol::name(static_cast<protocol::Error>(code)));
}

}  // namespace

HostObserver::HostObserver(Log& log, Metrics& metrics)
    : log_(log),
      metrics_(metrics),
      connections_(metrics.gauge({"muster_connections", "Open client connections"})),
      requests_(metrics.counter({"muster_requests_total", "Requests received"})),
      repeated_(metrics.counter(
          {"muster_repeated_heartbeats_total",
           "Heartbeats that got their last response again without entering a shard"})),
      unread_(metrics.gauge(
          {"muster_connections_unread",
           "Client connections on which reading is paused by a limit or a rejected frame"})),
      idle_(metrics.counter({"muster_connections_idle_closed_total",
                             "Client connections closed by the idle timeout"})),
      limited_(metrics.counter({"muster_connections_limit_closed_total",
                                "Client connections closed by a connection or buffer limit"})),
      accept_failures_(metrics.counter(
          {"muster_accept_failures_total", "Connections that could not be accepted"})),
      refused_frames_(metrics.counter({"muster_refused_frames_total",
                                       "Rejected frames that caused a connection to be closed"})),
      logins_(metrics.counter({"muster_logins_total", "SASL logins", "result=succeeded"})),
      failed_logins_(metrics.counter({"muster_logins_total", "SASL logins", "result=failed"})),
      failed_proxy_headers_(
          metrics.counter({"muster_proxy_header_failures_total",
                           "Connections closed for a missing, invalid or untrusted PROXY header"})),
      failed_handshakes_(metrics.counter(
          {"muster_tls_handshake_failures_total", "TLS handshakes of Kafka clients that failed"})),
      unauthenticated_(
          metrics.counter({"muster_connections_unauthenticated_closed_total",
                           "Client connections closed because they had no valid login"})),
      commits_(metrics.histogram(
          {"muster_store_commit_seconds", "Time until the store has committed a batch"},
          latency_bounds)),
      failed_commits_(commit_failures(metrics, "cause=error")),
      fenced_commits_(commit_failures(metrics, "cause=fenced")),
      process_(metrics) {
  Counter& survived = metrics.counter(
      {"muster_internal_errors_total", "Unexpected exceptions after which the host went on"});
  exceptions_ = std::make_shared<const base::ExceptionObserver>(
      [this, &survived](const char* activity, const char* what) {
        survived.add();
        if (!exception_log_.allows(SystemClock().monotonic_ms())) return;
        log_.error("host", "an unexpected exception was caught",
                   {{"in", activity}, {"what", what}});
      });
  base::observe_exceptions(exceptions_);
  const std::string abi = std::to_string(MUSTER_ABI_MAJOR) + "." + std::to_string(MUSTER_ABI_MINOR);
  metrics
      .gauge({"muster_build_info", "Always 1; the labels describe the build",
              metric_label("version", build_version()) + "," +
                  metric_label("commit", build_commit()) + "," + metric_label("plugin_abi", abi)})
      .set(1);
}

void HostObserver::update_metrics() {
  const std::lock_guard lock(update_mutex_);
  process_.update();
  for (const auto& [key, totals] : request_stats_.totals()) {
    const std::string api = api_label(key);
    metrics_.fractional_counter({"muster_api_requests_total", "Requests of clients by API", api})
        .set(static_cast<double>(totals.requests));
    metrics_
        .histogram({"muster_api_request_seconds",
                    "Time from reading a request until its response is ready", api},
                   latency_bounds)
        .set(totals.latency_counts, static_cast<double>(totals.latency_sum_us) / 1e6);
    for (const auto& [code, count] : totals.errors) {
      metrics_
          .fractional_counter({"muster_api_errors_total", "Responses that contained the error",
                               api + "," + error_label(code)})
          .set(static_cast<double>(count));
    }
  }
}

void HostObserver::batch_committed(muster_code result, std::int64_t elapsed_us) {
  if (result == MUSTER_OK) {
    commits_.observe(static_cast<double>(elapsed_us) / 1e6);
  } else {
    (result == MUSTER_FENCED ? fenced_commits_ : failed_commits_).add();
  }
}

PluginFaults HostObserver::faults_of(std::string_view plugin) const {
  const std::lock_guard lock(mutex_);
  const auto found = plugin_faults_.find(plugin);
  return found == plugin_faults_.end() ? PluginFaults{} : found->second;
}

void HostObserver::assignors_loaded(const std::vector<std::string>& names) {
  Metrics::Loaded loaded;
  for (const std::string& name : names) {
    loaded.assignors.insert({name, std::string(base::bare_name(name))});
    loaded.plugins.emplace(base::plugin_in(name));
  }
  const std::lock_guard lock(mutex_);
  for (const std::string& former : std::exchange(assignor_plugins_, loaded.plugins)) {
    if (!loaded.plugins.contains(former)) plugin_faults_.erase(former);
  }
  metrics_.set_loaded(std::move(loaded));
}

void HostObserver::note_fault(std::string_view plugin, std::string_view where,
                              std::string_view why) {
  constexpr std::size_t why_bytes_max = 1024;
  std::string text = printable(where) + ": " + printable(why.substr(0, why_bytes_max));
  PluginFaults& faults = plugin_faults_[std::string(plugin)];
  faults = {faults.count + 1, SystemClock().wall_ms(), std::move(text)};
}

void HostObserver::assignor_ran(const AssignorReport& run) {
  if (!run.fault.empty() && assignor_log_.allows(SystemClock().monotonic_ms())) {
    log_.warn("runtime", "an assignor failed",
              {{"assignor", run.assignor},
               {"group", run.group},
               {"kind", run.fault},
               {"run", run.purpose},
               {"why", run.why}});
  }
  if (run.plugin.empty()) return;  // A client may have chosen the name, so it gets no series.
  std::string labels =
      metric_label("type", run.type) + "," + metric_label("assignor", run.assignor);
  metrics_.add_while_loaded(
      {"muster_assignor_runs_total", "Assignor runs, including failed ones", labels}, 1);
  metrics_.add_while_loaded({"muster_assignor_seconds_total", "Time in assignor runs", labels},
                            static_cast<double>(run.elapsed_us) / 1e6);
  if (run.fault.empty()) return;
  labels += "," + metric_label("kind", run.fault);
  metrics_.add_while_loaded({"muster_assignor_faults_total", "Assignor runs that failed", labels},
                            1);
  const std::lock_guard lock(mutex_);
  if (!assignor_plugins_.contains(run.plugin)) return;  // A reload has removed it during the run.
  metrics_.add_while_loaded(plugin_faults_metric(metric_label("plugin", run.plugin)), 1);
  note_fault(run.plugin, "assignor " + std::string(run.assignor),
             run.why.empty() ? run.fault : run.why);
}

void HostObserver::misbehaved(std::string_view plugin, std::string_view slot,
                              std::string_view why) {
  const std::string name(plugin);
  std::uint64_t count = 0;
  {
    const std::lock_guard lock(mutex_);
    metrics_.fractional_counter(plugin_faults_metric(metric_label("plugin", plugin))).add(1);
    note_fault(plugin, slot, why);
    count = ++faults_[name + "/" + std::string(slot)];
  }
  // A plugin that fails each time must not fill the log: told at 1, 2, 4, 8, ... times.
  if (!std::has_single_bit(count)) return;
  log_.warn("runtime", "a plugin callback failed or violated the ABI",
            {{"plugin", plugin}, {"slot", slot}, {"why", why}, {"times", count}});
}

void HostObserver::shard_loaded(std::string_view space, std::uint32_t, std::int64_t elapsed_us) {
  static constexpr std::array bounds{0.01, 0.03, 0.1, 0.3, 1.0, 3.0, 10.0, 30.0};
  const std::string labels = metric_label("space", space);
  metrics_
      .histogram({"muster_shard_load_seconds", "Time to replay a shard's records", labels}, bounds)
      .observe(static_cast<double>(elapsed_us) / 1e6);
}

void HostObserver::member_event(const MemberEvent& event) {
  const bool is_shown =
      event.is_traced || (event.is_fence && fence_log_.allows(SystemClock().monotonic_ms()));
  const Severity severity = is_shown ? Severity::info : Severity::debug;
  if (event.error == 0) {
    return log_.write(severity, "runtime", "updated member",
                      {{"group", event.group},
                       {"member", event.member},
                       {"client_id", event.client_id},
                       {"epoch", event.epoch},
                       {"new_epoch", event.new_epoch},
                       {"api", event.api},
                       {"assignment", event.detail}});
  }
  log_.write(severity, "runtime", event.is_fence ? "fenced member" : "refused member",
             {{"group", event.group},
              {"member", event.member},
              {"client_id", event.client_id},
              {"epoch", event.epoch},
              {"group_epoch", event.group_epoch},
              {"api", event.api},
              {"error", name(static_cast<protocol::Error>(event.error))},
              {"cause", event.detail}});
}

void HostObserver::log(int level, std::string_view message) {
  const auto severity = level <= MUSTER_LOG_DEBUG  ? Severity::debug
                        : level == MUSTER_LOG_INFO ? Severity::info
                        : level == MUSTER_LOG_WARN ? Severity::warn
                                                   : Severity::error;
  log_.write(severity, "runtime", message);
}

// Clients reconnect at once, so each reason is logged only the 1st, 2nd, 4th, ... time.
void HostObserver::closed_by_limit(std::string_view client_host, std::string_view why) {
  limited_.add();
  std::uint64_t count = 0;
  {
    const std::lock_guard lock(mutex_);
    count = ++limit_closures_[std::string(why)];
  }
  if (!std::has_single_bit(count)) return;
  log_.warn("net", "closing a connection",
            {{"client", client_host}, {"why", why}, {"times", count}});
}

// Told at 1, 2, 4, 8, ... times: it comes again and again while its cause lasts.
void HostObserver::accept_failed(std::string_view why) {
  accept_failures_.add();
  const std::uint64_t count = accept_failures_.value();
  if (!std::has_single_bit(count)) return;
  log_.error("net", "cannot accept a connection", {{"why", why}, {"times", count}});
}

// Clients reconnect at once, so a listener logs each reason at most once in ten seconds.
void HostObserver::refused_client(const RefusedClient& client) {
  constexpr std::size_t most_reasons = 1024;
  const auto& [counter, message] = client.fault == ClientFault::handshake
                                       ? std::pair(&failed_handshakes_, "a TLS handshake failed")
                                   : client.fault == ClientFault::proxy_header
                                       ? std::pair(&failed_proxy_headers_, "closing a connection")
                                   : client.fault == ClientFault::login
                                       ? std::pair(&failed_logins_, "a login failed")
                                       : std::pair(&unauthenticated_, "closing a connection");
  counter->add();
  const std::int64_t now_ms = SystemClock().monotonic_ms();
  Severity severity = Severity::debug;
  std::uint64_t count = 0;
  {
    const std::lock_guard lock(mutex_);
    if (refusals_.size() >= most_reasons) refusals_.clear();
    Refusals& seen = refusals_[std::string(client.listener) + "/" + std::string(client.why)];
    count = ++seen.count;
    if (seen.warnings.allows(now_ms)) severity = Severity::warn;
  }
  log_.write(severity, "net", message,
             {{"listener", client.listener},
              {"client", client.client_host},
              {"why", client.why},
              {"times", count}});
}

void HostObserver::named_no_node(std::string_view listener, std::string_view client_host) {
  if (!missing_node_log_.allows(SystemClock().monotonic_ms())) return;
  log_.warn("net",
            "a client produces or fetches without a node's name in its TLS handshake (SNI), so it "
            "may reach the wrong broker; it must send the host name that it connects to",
            {{"listener", listener}, {"client", client_host}});
}

// As above, for each client id. Clients choose their ids, so the sum is limited as well.
void HostObserver::refused_version(const RefusedVersion& refused) {
  constexpr std::size_t most_clients = 1024;
  const std::int64_t now_ms = SystemClock().monotonic_ms();
  std::uint64_t count = 0;
  {
    const std::lock_guard lock(mutex_);
    if (version_refusals_.size() >= most_clients) version_refusals_.clear();
    Refusals& seen =
        version_refusals_[std::string(refused.request) + "/" + std::string(refused.client_id)];
    count = ++seen.count;
    if (!seen.warnings.allows(now_ms) || !version_log_.allows(now_ms)) return;
  }
  log_.warn("net", "closing a connection at an unsupported request version",
            {{"client", refused.client_host},
             {"client_id", refused.client_id},
             {"request", refused.request},
             {"why", refused.why},
             {"times", count}});
}

void HostObserver::refused_frame(std::string_view why) {
  refused_frames_.add();
  log_.debug("net", "closing a connection", {{"why", why}});
}

}  // namespace muster::host
