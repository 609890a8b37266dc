// Where the runtime and the net tell what happened: the log and the metrics. Threads: [any].
#pragma once

#include "net/request_stats.hpp"
#include "net/server.hpp"
#include "observe/log.hpp"
#include "observe/metrics.hpp"
#include "observe/process_metrics.hpp"

#include <base/log_throttle.hpp>
#include <base/survival.hpp>

#include <map>
#include <mutex>

namespace muster::host {

// The failed callbacks and assignor runs of one plugin since the host started.
struct PluginFaults {
  std::uint64_t count = 0;
  std::int64_t last_at_ms = 0;  // Unix time; set if count > 0
  std::string last_why;         // "CALLBACK: REASON", valid UTF-8 of bounded length
};

class HostObserver : public Observer, public NetObserver {
 public:
  HostObserver(Log& log, Metrics& metrics);

  // `plugin` is the name in the configuration. The count equals muster_plugin_faults_total.
  [[nodiscard]] PluginFaults faults_of(std::string_view plugin) const;
  // Brings the metrics of requests and of the process up to date, before a scrape.
  void update_metrics();
  // Forgets the faults and ends the series of all other assignors. The names are PLUGIN/EXPORT.
  void assignors_loaded(const std::vector<std::string>& names);

  void misbehaved(std::string_view plugin, std::string_view slot, std::string_view why) override;
  void assignor_ran(const AssignorReport& run) override;
  void shard_loaded(std::string_view space, std::uint32_t shard, std::int64_t elapsed_us) override;
  void batch_committed(muster_code result, std::int64_t elapsed_us) override;
  void member_event(const MemberEvent& event) override;
  [[nodiscard]] bool logs_debug() const override { return log_.enabled(Severity::debug); }
  void log(int level, std::string_view message) override;
  void opened() override { connections_.add(1); }
  void closed() override { connections_.add(-1); }
  void requests(std::uint64_t count) override { requests_.add(count); }
  void repeated_heartbeat() override { repeated_.add(); }
  RequestTally& tally_of(const void* thread) override { return request_stats_.tally_of(thread); }
  void unread(int by) override { unread_.add(by); }
  void closed_idle() override { idle_.add(); }
  void closed_by_limit(std::string_view client_host, std::string_view why) override;
  void accept_failed(std::string_view why) override;
  void refused_frame(std::string_view why) override;
  void refused_version(const RefusedVersion& refused) override;
  void logged_in() override { logins_.add(); }
  void refused_client(const RefusedClient& client) override;
  void named_no_node(std::string_view listener, std::string_view client_host) override;

 private:
  // Requires mutex_.
  void note_fault(std::string_view plugin, std::string_view where, std::string_view why);

  Log& log_;
  Metrics& metrics_;
  Gauge& connections_;
  Counter& requests_;
  Counter& repeated_;
  Gauge& unread_;
  Counter& idle_;
  Counter& limited_;
  Counter& accept_failures_;
  Counter& refused_frames_;
  Counter& logins_;
  Counter& failed_logins_;
  Counter& failed_proxy_headers_;
  Counter& failed_handshakes_;
  Counter& unauthenticated_;
  Histogram& commits_;
  Counter& failed_commits_;
  Counter& fenced_commits_;
  RequestStats request_stats_;
  std::mutex update_mutex_;  // guards `process_`, and keeps an older total from replacing a newer
  ProcessMetrics process_;
  base::LogThrottle assignor_log_;
  base::LogThrottle fence_log_;
  base::LogThrottle missing_node_log_{1, 60'000};
  mutable std::mutex mutex_;
  std::map<std::string, PluginFaults, std::less<>> plugin_faults_;  // guarded by mutex_
  std::set<std::string, std::less<>> assignor_plugins_;             // guarded by mutex_
  std::map<std::string, std::uint64_t, std::less<>> faults_;        // by plugin and slot

  std::map<std::string, std::uint64_t> limit_closures_;  // by reason; guarded by mutex_
  struct Refusals {
    std::uint64_t count = 0;
    base::LogThrottle warnings{1, 10'000};
  };
  std::map<std::string, Refusals> refusals_;          // by listener and reason; guarded by mutex_
  std::map<std::string, Refusals> version_refusals_;  // by request and client id; guarded by mutex_
  base::LogThrottle version_log_{20, 10'000};
  base::LogThrottle exception_log_{5, 10'000};
  std::shared_ptr<const base::ExceptionObserver> exceptions_;
};

}  // namespace muster::host
