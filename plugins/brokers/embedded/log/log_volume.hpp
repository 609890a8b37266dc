// What all logs of one directory share: whether appends currently fail, and the clean stop. The
// last owner's release syncs the closed logs and records where they end. Any thread.
#pragma once

#include <memory>
#include <mutex>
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

  // An append of `bytes` in `folder` has failed. Returns an empty error if the outage is known.
  StorageError failed(StorageError why, const std::string& folder, std::int64_t bytes);
  std::string not_ready() const { return outage_.reason(); }
  void closed(ClosedLog log);

 private:
  void probe();
  void sync_closed() const;
  void record_closed(bool synced);

  const std::shared_ptr<RocksDatabase> database_;
  const std::string boot_id_;
  std::mutex mutex_;  // guards the next three
  std::vector<ClosedLog> closed_;
  std::string failed_folder_;
  std::int64_t failed_bytes_ = 0;
  database::Outage outage_{[this] { probe(); }};
};

}  // namespace muster::embedded
