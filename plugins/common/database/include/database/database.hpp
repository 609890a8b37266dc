// A RocksDB that refuses damaged files and recovers from write failures.
//
// inspect() checks the files and opens them read-only, so that the owner can check its own data
// before anything changes. activate() then opens them for writing. After a write failure, all calls
// fail until a background thread has reopened the database; the failed write has no effect.
// Destruction flushes and marks a clean stop. After activate(), any thread may call.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <functional>
#include <memory>
#include <optional>
#include <shared_mutex>
#include <string>

#include <database/files.hpp>
#include <database/outage.hpp>
#include <muster/sdk/storage.hpp>

namespace muster::database {

class FailStopFileSystem;
struct Inspection;

// Takes a MUSTER_LOG_* level and a message, on any thread.
using Logger = std::function<void(std::int32_t, const std::string&)>;
Logger log_to(const sdk::Host& host);

class Database {
 public:
  using Visit = std::function<void(std::string_view key, std::string_view value)>;
  using VisitWhile = std::function<bool(std::string_view key, std::string_view value)>;

  // Creates and locks the directory. `options` need only hold the tuning. `log` may be empty.
  Database(std::string folder, rocksdb::Options options, Logger log, std::string boot = boot_id());
  ~Database();
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;

  // These four throw if the files cannot be accessed. inspect() also throws if they are damaged.
  void inspect();
  // Like inspect(), but reports the damage. Returns true if there is none.
  bool verify(const sdk::Findings& out);
  // Requires inspect() or a successful verify().
  void activate();
  // Requires a failed verify(). Leaves the database active.
  void repair(const sdk::Findings& out);

  // False for a new directory until activate(). It cannot be read until then.
  [[nodiscard]] bool exists() const;
  // Why writes fail, or empty.
  [[nodiscard]] std::string not_ready() const { return outage_.reason(); }

  rocksdb::Status get(std::string_view key, std::string& value) const;
  // Visits the keys in [first, last). `visit` must not call this object.
  rocksdb::Status scan(std::string_view first, std::string_view last, const Visit& visit) const;
  // Like scan(), but stops when `visit` returns false.
  rocksdb::Status scan_while(std::string_view first, std::string_view last,
                             const VisitWhile& visit) const;
  // On success, calls `respond` before updating the ledger, which keeps that off the commit's
  // latency. No lock is held during the call.
  rocksdb::Status write(rocksdb::WriteBatch& batch, bool sync,
                        const std::function<void()>& respond = {});
  rocksdb::Status put(std::string_view key, std::string_view value, bool sync);
  // Starts a flush in the background.
  void start_flush();

 private:
  void examine();
  rocksdb::Options open_options() const;
  rocksdb::Status usable() const;
  void close_failed();
  void reopen();
  void log(std::int32_t level, const std::string& message) const;

  const std::string folder_;
  const rocksdb::Options options_;
  const Logger log_;
  const std::string boot_;
  std::optional<File> lock_;
  std::unique_ptr<Inspection> found_;
  bool undo_pending_ = false;        // the failed write may still be in the write-ahead log
  std::mutex write_mutex_;           // keeps writes and their acknowledgements in order
  mutable std::shared_mutex mutex_;  // guards the next three pointers against reopen()
  std::shared_ptr<FailStopFileSystem> files_;  // null unless opened for writing
  std::unique_ptr<rocksdb::Env> env_;
  std::unique_ptr<rocksdb::DB> db_;
  Outage outage_{[this] { reopen(); }};
};

}  // namespace muster::database
