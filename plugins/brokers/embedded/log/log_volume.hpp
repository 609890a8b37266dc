// What all logs of one directory share: whether appends currently fail, and the start and the clean
// stop of a run. The last owner's release syncs the closed logs and records where they end.
// Any thread.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include <database/outage.hpp>

#include "log/log_survey.hpp"

namespace muster::embedded {

class LogVolume {
 public:
  struct ClosedLog {
    PartitionKeys keys;
    LogRecord record;
    std::vector<std::string> unsynced;  // files and directories
  };

  LogVolume(std::shared_ptr<RocksDatabase> database, std::string boot_id)
      : database_(std::move(database)), boot_id_(std::move(boot_id)) {}
  ~LogVolume();
  LogVolume(const LogVolume&) = delete;
  LogVolume& operator=(const LogVolume&) = delete;

  // Call it once, before a log is opened. It syncs what a killed process may have left `unsynced`,
  // because readers will see all of it. Returns this run's leader epoch, which is at least
  // `seen_epoch`, and higher than any before if the last run may have ended in a power failure.
  // Until `batch` is written with a sync, no client may learn that epoch. Throws on errors.
  std::int32_t begin_run(const std::set<std::string>& unsynced, std::int32_t seen_epoch,
                         rocksdb::WriteBatch& batch);
  // That batch is written, so a clean stop may mark the run as ended.
  void run_stored() { may_stop_cleanly_ = true; }
  // An append of `bytes` in `folder` has failed. Returns an empty error if the outage is known.
  StorageError failed(StorageError why, const std::string& folder, std::int64_t bytes);
  std::string not_ready() const { return outage_.reason(); }
  void closed(ClosedLog log);
  // A log could not tell what it has to sync, so the stop is not clean.
  void closed_unsynced() { may_stop_cleanly_ = false; }

 private:
  void probe();
  void sync_paths(const std::set<std::string>& paths) const;
  void record_closed(bool synced);

  const std::shared_ptr<RocksDatabase> database_;
  const std::string boot_id_;
  std::atomic<bool> may_stop_cleanly_{false};
  std::mutex mutex_;  // guards the next three
  std::vector<ClosedLog> closed_;
  std::string failed_folder_;
  std::int64_t failed_bytes_ = 0;
  database::Outage outage_{[this] { probe(); }};
};

}  // namespace muster::embedded
