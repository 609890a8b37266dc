#include "log/log_volume.hpp"

#include <set>

namespace muster::embedded {

LogVolume::~LogVolume() {
  if (closed_.empty()) return;
  const auto done = catch_storage_error([&] {
    // First what holds without a sync, because the host may exit before the sync ends.
    record_closed(false);
    sync_closed();
    record_closed(true);
  });
  if (!done) database_->log(MUSTER_LOG_WARN, "cannot mark a clean stop: " + done.error().what);
}

StorageError LogVolume::failed(StorageError why, const std::string& folder, std::int64_t bytes) {
  {
    const std::lock_guard lock(mutex_);
    failed_folder_ = folder;
    failed_bytes_ = bytes;
  }
  return outage_.begin(why.what) ? std::move(why) : StorageError{};
}

void LogVolume::probe() {
  std::unique_lock lock(mutex_);
  std::filesystem::path folder = failed_folder_;
  const std::int64_t bytes = failed_bytes_;
  lock.unlock();
  if (!std::filesystem::exists(folder)) folder = database_->folder();
  database::probe_writing(folder, bytes);
  database_->log(MUSTER_LOG_INFO, folder.string() + " can be written again");
}

void LogVolume::closed(ClosedLog log) {
  const std::lock_guard lock(mutex_);
  closed_.push_back(std::move(log));
}

void LogVolume::sync_closed() const {
  // Beyond this, one call for the whole file system is faster, though it includes others' files.
  constexpr std::size_t most_single_syncs = 256;
  std::set<std::string> paths;
  for (const ClosedLog& log : closed_) paths.insert(log.unsynced.begin(), log.unsynced.end());
  if (paths.size() > most_single_syncs)
    return database::File(database_->folder()).sync_file_system();
  for (const std::string& path : paths) {
    if (std::filesystem::exists(path)) database::File(path).sync();
  }
}

void LogVolume::record_closed(bool synced) {
  rocksdb::WriteBatch batch;
  for (ClosedLog& log : closed_) {
    // Deleting a topic deletes this key.
    if (!value_or_throw(database_->get(log.keys.boot()))) continue;
    if (synced) log.record.synced_end = log.record.end;
    put_log_ends(batch, log.keys, log.record, boot_id_);
  }
  // The database logs a failure, and the sync is still worth trying.
  (void)database_->write(batch, false);
}

}  // namespace muster::embedded
