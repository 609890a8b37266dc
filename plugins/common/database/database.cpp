#include <database/database.hpp>

#include <rocksdb/env.h>
#include <rocksdb/listener.h>
#include <rocksdb/table.h>
#include <rocksdb/version.h>

#include <database/faults.hpp>

#include "fail_stop.hpp"
#include "inspection.hpp"

namespace muster::database {
namespace {

// Writing RocksDB's own log to a full disk can abort the process.
class NoLog final : public rocksdb::Logger {
 public:
  using rocksdb::Logger::Logv;
  void Logv(const char*, va_list) override {}
};

// A flush or compaction can also fail while it reads, for example without file descriptors.
class StopOnBackgroundError final : public rocksdb::EventListener {
 public:
  explicit StopOnBackgroundError(FailStopFileSystem& files) : files_(files) {}

  void OnBackgroundError(rocksdb::BackgroundErrorReason, rocksdb::Status* status) override {
    files_.stop_on(*status);
  }
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status,
                            bool* resume) override {
    *resume = false;
  }

 private:
  FailStopFileSystem& files_;
};

rocksdb::Options with_common_options(rocksdb::Options options) {
  options.info_log = std::make_shared<NoLog>();
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  options.max_bgerror_resume_count = 0;
  options.manifest_preallocation_size = std::size_t{64} << 10;
  // A newer RocksDB defaults to tables that a build with an older one cannot read.
  options.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>()->format_version = 5;
  return options;
}

enum class Access { read, write };

rocksdb::Status open_into(std::unique_ptr<rocksdb::DB>& db, const rocksdb::Options& options,
                          const std::string& folder, Access access) {
  const auto open = [&](auto* result) {
    return access == Access::write ? rocksdb::DB::Open(options, folder, result)
                                   : rocksdb::DB::OpenForReadOnly(options, folder, result);
  };
#if ROCKSDB_MAJOR >= 10
  return open(&db);
#else
  rocksdb::DB* opened = nullptr;
  rocksdb::Status status = open(&opened);
  db.reset(opened);
  return status;
#endif
}

void refuse_damage(const Inspection& found, const std::string& folder) {
  if (found.damage.empty()) return;
  std::string all;
  for (const std::string& one : found.damage) all += (all.empty() ? "" : "; ") + one;
  throw sdk::Failure(MUSTER_CORRUPT, describe_damage(all, folder));
}

}  // namespace

Logger log_to(const sdk::Host& host) {
  return [host](std::int32_t level, const std::string& message) { host.log(level, message); };
}

Database::Database(std::string folder, rocksdb::Options options, Logger log, std::string boot)
    : folder_(std::move(folder)),
      options_(with_common_options(std::move(options))),
      log_(std::move(log)),
      boot_(std::move(boot)) {
  create_durably(folder_);
  if (!lock_.emplace(folder_).try_lock()) {
    throw sdk::Failure(MUSTER_UNAVAILABLE, folder_ + " is in use by another process");
  }
}

Database::~Database() {
  outage_.stop();
  if (!files_) return;
  try {
    if (usable().ok()) files_->stop_on(db_->SyncWAL());
    rocksdb::FlushOptions at_once;
    at_once.allow_write_stall = true;
    if (usable().ok()) files_->stop_on(db_->Flush(at_once));
    if (!usable().ok()) close_failed();
    db_.reset();
    files_->mark_clean_stop();
  } catch (const std::exception& error) {
    log(MUSTER_LOG_WARN, error.what());
  }
}

void Database::log(std::int32_t level, const std::string& message) const {
  if (log_) log_(level, message);
}

bool Database::exists() const { return found_->exists; }

rocksdb::Options Database::open_options() const {
  rocksdb::Options options = options_;
  options.create_if_missing = !found_->exists;
  options.wal_recovery_mode = found_->torn ? rocksdb::WALRecoveryMode::kPointInTimeRecovery
                                           : rocksdb::WALRecoveryMode::kAbsoluteConsistency;
  return options;
}

void Database::examine() {
  found_ = std::make_unique<Inspection>(inspect_files(folder_, boot_));
  if (!found_->exists || !found_->damage.empty()) return;
  rocksdb::Status status = open_into(db_, open_options(), folder_, Access::read);
  if (status.ok()) status = db_->VerifyChecksum();
  if (status.ok()) return;
  db_.reset();
  // RocksDB's message does not always name the table.
  for (const auto& table : damaged_tables(folder_, options_)) {
    found_->damage.push_back(table.string() + " is corrupt or truncated");
  }
  if (found_->damage.empty() && status.IsIOError() && !status.IsPathNotFound())
    require(status, folder_);
  std::string message = status.ToString();
  std::erase(message, '\n');
  // RocksDB reports a missing table under the LevelDB name that it tries last.
  if (const auto at = message.find(".ldb:"); at != std::string::npos)
    message.replace(at, 4, ".sst");
  found_->damage.push_back(std::move(message));
}

void Database::inspect() {
  examine();
  refuse_damage(*found_, folder_);
  if (found_->unclean_stop)
    log(MUSTER_LOG_INFO, "recovering " + folder_ + " after an unclean stop");
}

bool Database::verify(const sdk::Findings& out) {
  examine();
  for (const std::string& note : found_->notes) out.note(note);
  for (const std::string& damage : found_->damage) out.damage(damage);
  return found_->damage.empty();
}

void Database::repair(const sdk::Findings& out) {
  salvage(folder_, options_, *found_, out);
  const std::uint32_t boot = found_->ledger.boot;
  *found_ = {};
  found_->exists = true;
  found_->ledger.boot = boot;
  activate();
}

void Database::activate() {
  {
    const std::unique_lock lock(mutex_);
    db_.reset();
  }
  auto files = std::make_shared<FailStopFileSystem>(
      folder_, found_->ledger, [this](const rocksdb::Status& status) {
        const std::string reason = describe(status, folder_);
        if (outage_.begin(reason)) log(MUSTER_LOG_ERROR, "cannot commit: " + reason);
      });
  auto env = rocksdb::NewCompositeEnv(files);
  rocksdb::Options options = open_options();
  options.env = env.get();
  options.listeners.push_back(std::make_shared<StopOnBackgroundError>(*files));
  std::unique_ptr<rocksdb::DB> db;
  const rocksdb::Status status = open_into(db, options, folder_, Access::write);
  require(files->status(), folder_);
  require(status, folder_);
  files->acknowledge(false);
  found_->exists = true;
  for (const std::string& note : found_->notes) log(MUSTER_LOG_WARN, note);
  const std::unique_lock lock(mutex_);
  files_ = std::move(files);
  env_ = std::move(env);
  db_ = std::move(db);
}

void Database::close_failed() {
  std::unique_ptr<rocksdb::DB> failed;
  {
    const std::unique_lock lock(mutex_);
    failed = std::move(db_);
  }
  undo_pending_ |= failed != nullptr;
  failed.reset();
  if (undo_pending_) files_->drop_unacknowledged();
  undo_pending_ = false;
}

void Database::reopen() {
  {
    const std::shared_lock lock(mutex_);
    if (!files_) throw sdk::Failure(MUSTER_UNAVAILABLE, folder_ + " is not open");
    if (usable().ok()) return;
  }
  close_failed();
  // Opening turns the logs into a table. An attempt without room would use up what is left.
  std::uintmax_t logged = 0;
  for (const auto& path : list(folder_)) {
    if (wal_number(path)) logged += std::filesystem::file_size(path);
  }
  probe_writing(folder_,
                static_cast<std::int64_t>(std::min(logged, 2 * options_.write_buffer_size)));
  *found_ = inspect_files(folder_, boot_);
  if (!found_->exists) found_->damage.emplace_back("all database files are missing");
  refuse_damage(*found_, folder_);
  activate();
  log(MUSTER_LOG_INFO, "reopened " + folder_ + "; writes are accepted again");
}

// The database is only ever closed after files_ has stopped.
rocksdb::Status Database::usable() const {
  if (files_) return files_->status();
  return db_ ? rocksdb::Status::OK() : rocksdb::Status::IOError("the database is not open");
}

rocksdb::Status Database::get(std::string_view key, std::string& value) const {
  const std::shared_lock lock(mutex_);
  if (auto status = usable(); !status.ok()) return status;
  return db_->Get({}, key, &value);
}

rocksdb::Status Database::scan(std::string_view first, std::string_view last,
                               const Visit& visit) const {
  return scan_while(first, last, [&](std::string_view key, std::string_view value) {
    visit(key, value);
    return true;
  });
}

rocksdb::Status Database::scan_while(std::string_view first, std::string_view last,
                                     const VisitWhile& visit) const {
  const std::shared_lock lock(mutex_);
  if (auto status = usable(); !status.ok()) return status;
  const rocksdb::Slice upper(last);
  rocksdb::ReadOptions reading;
  reading.iterate_upper_bound = &upper;
  reading.fill_cache = false;
  reading.total_order_seek = true;  // a hashed memtable has no order of its own
  const std::unique_ptr<rocksdb::Iterator> at(db_->NewIterator(reading));
  for (at->Seek(first); at->Valid(); at->Next()) {
    if (!visit(at->key().ToStringView(), at->value().ToStringView())) break;
  }
  return at->status();
}

rocksdb::Status Database::write(rocksdb::WriteBatch& batch, bool sync,
                                const std::function<void()>& respond) {
  {
    const std::lock_guard one_writer(write_mutex_);
    const std::shared_lock lock(mutex_);
    if (auto status = usable(); !status.ok()) return status;
    rocksdb::WriteOptions options;
    options.sync = sync;
    try {
      files_->stop_on(db_->Write(options, &batch));
    } catch (const std::bad_alloc&) {
      files_->stop_on(rocksdb::Status::MemoryLimit());
    }
    if (auto status = usable(); !status.ok()) return status;
    files_->acknowledge(sync);
  }
  if (respond) respond();
  const std::shared_lock lock(mutex_);
  files_->save_ledger();
  return {};
}

rocksdb::Status Database::put(std::string_view key, std::string_view value, bool sync) {
  rocksdb::WriteBatch batch;
  if (auto status = batch.Put(key, value); !status.ok()) return status;
  return write(batch, sync);
}

void Database::start_flush() {
  const std::shared_lock lock(mutex_);
  rocksdb::FlushOptions in_background;
  in_background.wait = false;
  in_background.allow_write_stall = true;
  if (usable().ok()) files_->stop_on(db_->Flush(in_background));
}

}  // namespace muster::database
