#include "log/log_volume.hpp"

#include <algorithm>

#include <muster/sdk/text.hpp>

namespace muster::embedded {
namespace {

// The boot id of a run that has not stopped cleanly.
constexpr const char* open_run_key = "open.run";
constexpr const char* leader_epoch_key = "leader.epoch";

}  // namespace

LogVolume::~LogVolume() {
  const auto done = catch_storage_error([&] {
    if (!closed_.empty()) {
      // First what holds without a sync, because the host may exit before the sync ends.
      record_closed(false);
      std::set<std::string> paths;
      for (const ClosedLog& log : closed_) paths.insert(log.unsynced.begin(), log.unsynced.end());
      sync_paths(paths);
      record_closed(true);
    }
    if (!may_stop_cleanly_) return;
    rocksdb::WriteBatch batch;
    batch.Delete(open_run_key).PermitUncheckedError();
    value_or_throw(database_->write(batch, false));
  });
  if (!done) database_->log(MUSTER_LOG_WARN, "cannot mark a clean stop: " + done.error().what);
}

std::int32_t LogVolume::begin_run(const std::set<std::string>& unsynced, std::int32_t seen_epoch,
                                  rocksdb::WriteBatch& batch) {
  sync_paths(unsynced);
  const auto stored = value_or_throw(database_->get(leader_epoch_key));
  // A repair may have lost the stored epoch.
  std::int64_t epoch =
      std::max<std::int64_t>(seen_epoch, stored ? number_value(*stored).value_or(0) : 0);
  const auto open_run = value_or_throw(database_->get(open_run_key));
  const bool lost_power = open_run && (boot_id_.empty() || *open_run != boot_id_);
  epoch = std::min<std::int64_t>(epoch + (lost_power ? 1 : 0), largest_leader_epoch);
  if (lost_power) {
    database_->log(MUSTER_LOG_INFO,
                   sdk::text("the log in ", database_->folder().string(),
                             " was not closed before the machine restarted; leader_epoch=", epoch));
  }
  if (epoch > 0) batch.Put(leader_epoch_key, to_value(epoch)).PermitUncheckedError();
  batch.Put(open_run_key, boot_id_).PermitUncheckedError();
  return static_cast<std::int32_t>(epoch);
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

void LogVolume::sync_paths(const std::set<std::string>& paths) const {
  // Beyond this, one call for the whole file system is faster, though it includes others' files.
  constexpr std::size_t most_single_syncs = 256;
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
