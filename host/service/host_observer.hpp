// Where the runtime and the net tell what happened: the log and the metrics. Threads: [any].
#pragma once

#include "net/server.hpp"
#include "observe/log.hpp"
#include "observe/metrics.hpp"
#include "runtime/log_throttle.hpp"

#include <map>
#include <mutex>

namespace muster::host {

class HostObserver : public Observer, public NetObserver {
 public:
  HostObserver(Log& log, Metrics& metrics);

  void misbehaved(std::string_view plugin, std::string_view slot, std::string_view why) override;
  void assignor_ran(const AssignorReport& run) override;
  void shard_loaded(std::string_view space, std::uint32_t shard, std::int64_t elapsed_us) override;
  void log(int level, std::string_view message) override;
  void opened() override { connections_.add(1); }
  void closed() override { connections_.add(-1); }
  void requests(std::uint64_t count) override { requests_.add(count); }
  void unread(int by) override { unread_.add(by); }
  void closed_idle() override { idle_.add(); }
  void closed_by_limit(std::string_view client_host, std::string_view why) override;
  void accept_failed(std::string_view why) override;
  void refused_frame(std::string_view why) override;
  void logged_in() override { logins_.add(); }
  void refused_client(const RefusedClient& client) override;

 private:
  void count_fault(std::string_view plugin);

  Log& log_;
  Metrics& metrics_;
  Gauge& connections_;
  Counter& requests_;
  Gauge& unread_;
  Counter& idle_;
  Counter& limited_;
  Counter& accept_failures_;
  Counter& refused_frames_;
  Counter& logins_;
  Counter& failed_logins_;
  Counter& failed_handshakes_;
  Counter& unauthenticated_;
  LogThrottle assignor_log_;
  std::mutex mutex_;
  std::map<std::string, std::uint64_t, std::less<>> faults_;  // by plugin and slot

  std::map<std::string, std::uint64_t> limit_closures_;  // by reason; guarded by mutex_
  struct Refusals {
    std::uint64_t count = 0;
    std::int64_t quiet_until_ms = 0;
  };
  std::map<std::string, Refusals> refusals_;  // by listener and reason; guarded by mutex_
};

}  // namespace muster::host
