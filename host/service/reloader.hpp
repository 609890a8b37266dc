// Rereads the configuration of a running host (docs/operations.md, "Reloading").
//
// A reload first builds a new registry, options, list of assignors and credentials beside those in
// force, makes sure that no group loses an assignor that it chose, and last has the broker and the
// store reread their secrets. Any error ends it there. It then publishes what it built, which
// cannot fail, and notifies the shards. Reloads run one at a time on a thread of their own. When
// only files with certificates or secrets have changed, that part runs by itself. All methods are
// [any].
#pragma once

#include "dispatch/dispatcher.hpp"
#include "observe/log.hpp"
#include "observe/metrics.hpp"
#include "runtime/answer.hpp"
#include "service/control_threads.hpp"
#include "service/credential_renewal.hpp"
#include "service/deployment.hpp"
#include "service/instances.hpp"
#include "service/listeners.hpp"

#include <atomic>
#include <expected>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace muster::host {

struct ReloadReport {
  std::vector<std::string> changes;
  std::vector<std::string> need_restart;
  std::vector<std::string> warnings{};
  std::optional<std::uint64_t> reassigned_groups = 0;  // nothing if it is unknown
  std::int64_t assignors = 0;                          // as `assignors_hash`
};
using ReloadResult = std::expected<ReloadReport, std::string>;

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

  // Starts a reload, and responds to `to` unless it is empty. With `force`, groups may lose an
  // assignor that they chose.
  void reload(ReplyTo to = {}, bool force = false, std::string host = {});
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
  ReloadResult attempt(bool force);
  void serve_named(Bytes body, ReplyTo to, bool may_pass_on);
  void switch_assignors(const Registry& plugins, AssignorList assignors,
                        std::shared_ptr<const Options> options, ReloadReport& report);
  void record(const ReloadResult& result);

  Parts parts_;
  Counter& applied_;
  Counter& failed_;
  Gauge& last_successful_;
  Gauge& restart_needed_;
  HostConfig last_applied_;
  CredentialRenewal credentials_;
  std::atomic<bool> stopped_{false};
  std::shared_ptr<ControlThreads> thread_ = std::make_shared<ControlThreads>(1);
  mutable std::mutex mutex_;  // guards registry_
  std::shared_ptr<const Registry> registry_;
  std::jthread watcher_;
};

}  // namespace muster::host
