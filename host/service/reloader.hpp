// Rereads the configuration of a running host (docs/operations.md, "Reloading").
//
// A reload first builds a candidate: a new registry, options and list of assignors beside those in
// force. It makes sure that no group loses an assignor that it chose, and tries the assignors on
// live groups. A dry run ends there, and a staged reload waits there for the other hosts. The
// switch has the listeners, the broker and the store reread their secrets, which is the last step
// that can fail. It then publishes the candidate and notifies the shards.
//
// Reloads run one at a time on a thread of their own. When only files with certificates or secrets
// have changed, that part runs by itself. All methods are [any].
#pragma once

#include "config/reload_limits.hpp"
#include "dispatch/dispatcher.hpp"
#include "observe/log.hpp"
#include "observe/metrics.hpp"
#include "runtime/answer.hpp"
#include "service/control_threads.hpp"
#include "service/credential_renewal.hpp"
#include "service/deployment.hpp"
#include "service/instances.hpp"
#include "service/listeners.hpp"
#include "service/reload_report.hpp"

#include <atomic>
#include <chrono>
#include <expected>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace muster::host {

// The fields are those of a Reload request.
struct ReloadOrder {
  bool force = false;
  bool dry_run = false;
  bool stage = false;
  bool discard = false;
  std::int64_t ticket = 0;
  std::chrono::seconds try_for{default_try_for_s};
  std::string host{};
};

class Reloader {
 public:
  struct Parts {
    const HostConfig& config;  // these two as of the start
    Composition& composition;
    Instances& instances;
    Listeners& listeners;
    Deployment& deployment;
    Log& log;
    Metrics& metrics;
    Dispatcher& dispatcher;
  };

  explicit Reloader(Parts parts);

  // Starts a reload, and responds to `to` unless it is empty.
  void reload(ReplyTo to = {}, ReloadOrder order = {});
  // Handles a Reload request.
  void serve(const muster_request& request, ReplyTo to);
  // The same for one that another host has passed on.
  void serve_peer(Bytes body, ReplyTo to);
  // [control] Starts to follow the files of certificates and secrets.
  void watch_credentials();
  // Waits for the reload in progress and refuses later ones.
  void stop();

  // The plugins in force.
  [[nodiscard]] std::shared_ptr<const Registry> registry() const;

 private:
  struct Candidate {
    HostConfig config;
    std::shared_ptr<const Registry> plugins;
    std::shared_ptr<const Options> options;
    AssignorList assignors;
    Buffer details;  // as `host_details`
  };
  struct Staged {
    Candidate candidate;
    ReloadReport report;
    std::chrono::steady_clock::time_point expiry;
  };

  std::expected<void, std::string> attempt(const ReloadOrder& order, ReloadReport& report);
  std::expected<Candidate, std::string> prepare(const ReloadOrder& order, ReloadReport& report);
  std::expected<void, std::string> switch_to(Candidate candidate, ReloadReport& report);
  void serve_named(Bytes body, ReplyTo to, bool may_pass_on);
  void switch_assignors(Candidate& candidate, ReloadReport& report);
  void record(const ReloadOrder& order, const ReloadReport& report);

  Parts parts_;
  Counter& applied_;
  Counter& failed_;
  Gauge& last_successful_;
  Gauge& restart_needed_;
  HostConfig last_applied_;
  CredentialRenewal credentials_;
  std::optional<Staged> staged_;
  std::int64_t last_ticket_ = 0;
  std::atomic<bool> stopped_{false};
  std::shared_ptr<ControlThreads> thread_ = std::make_shared<ControlThreads>(1);
  mutable std::mutex mutex_;  // guards registry_
  std::shared_ptr<const Registry> registry_;
  std::jthread watcher_;
};

}  // namespace muster::host
