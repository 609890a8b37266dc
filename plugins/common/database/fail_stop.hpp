// The file system under one open RocksDB. After the first write failure it changes no file any
// more, which leaves the directory as a killed process would. It hides failed appends from RocksDB,
// because version 7.8 aborts when it uses such a file again; check status() after every write.
// It also maintains the ledger, since it sees every append and deletion. Any thread.
#pragma once

#include <rocksdb/file_system.h>

#include <atomic>
#include <functional>
#include <mutex>

#include <database/files.hpp>
#include <database/ledger.hpp>

namespace muster::database {

class FailStopFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  using OnFailure = std::function<void(const rocksdb::Status&)>;

  FailStopFileSystem(std::filesystem::path folder, Ledger ledger, OnFailure on_failure);

  // The first failure, or OK.
  [[nodiscard]] rocksdb::Status status() const;
  // Ignores an OK status.
  void stop_on(const rocksdb::Status& status);
  // Counts the write-ahead logs as acknowledged. No write may be in flight.
  void acknowledge(bool synced);
  void save_ledger();
  // The following two require that RocksDB is closed.
  void mark_clean_stop();
  // Cuts failed writes off the logs, so that they do not take effect later. Throws on failure.
  void drop_unacknowledged();

  const char* Name() const override { return "FailStopFileSystem"; }
  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* out,
                                    rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus DeleteFile(const std::string& path, const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus RenameFile(const std::string& from, const std::string& to,
                               const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* debug) override;

 private:
  class Writable;

  template <class Change>
  rocksdb::IOStatus unless_stopped(const Change& change);
  template <class Edit>
  void edit_ledger(bool sync, const Edit& edit);

  const std::filesystem::path folder_;
  const OnFailure on_failure_;
  std::atomic<bool> stopped_{false};
  mutable std::mutex mutex_;  // guards the members below
  rocksdb::Status failure_;
  Ledger ledger_;
  std::optional<File> ledger_file_;
  std::map<std::int64_t, std::int64_t> appended_;  // bytes by write-ahead log
};

}  // namespace muster::database
