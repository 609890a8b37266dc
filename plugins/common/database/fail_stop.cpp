#include "fail_stop.hpp"

#include "inspection.hpp"

namespace muster::database {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

// The error is generic because RocksDB would start its own recovery for a full disk.
template <class Change>
IOStatus FailStopFileSystem::unless_stopped(const Change& change) {
  if (!stopped_) stop_on(change());
  if (stopped_) return IOStatus::IOError("writing has stopped");
  return IOStatus::OK();
}

template <class Edit>
void FailStopFileSystem::edit_ledger(bool sync, const Edit& edit) {
  if (stopped_) return;
  try {
    {
      const std::lock_guard lock(mutex_);
      edit();
      if (!ledger_file_) {
        ledger_file_.emplace(folder_ / Ledger::file_name, File::Mode::write);
        if (std::cmp_greater(ledger_file_->size(), Ledger::file_size)) ledger_file_->truncate(0);
      }
      ledger_file_->write(0, encode_ledger(ledger_));
    }
    // Outside the lock, so that commits do not wait. The file is never replaced.
    if (sync) ledger_file_->sync();
  } catch (const std::exception& error) {
    stop_on(rocksdb::Status::IOError(error.what()));
  }
}

class FailStopFileSystem::Writable final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  Writable(std::unique_ptr<rocksdb::FSWritableFile> file, FailStopFileSystem& owner,
           const std::string& path)
      : FSWritableFileOwnerWrapper(std::move(file)),
        owner_(owner),
        wal_(wal_number(path)),
        manifest_(manifest_number(path)) {}

  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options,
                  IODebugContext* debug) override {
    size_ += static_cast<std::int64_t>(data.size());
    if (wal_) {
      const std::lock_guard lock(owner_.mutex_);
      owner_.appended_[*wal_] = size_;
    }
    return quietly([&] { return target()->Append(data, options, debug); });
  }
  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options,
                  const rocksdb::DataVerificationInfo&, IODebugContext* debug) override {
    return Append(data, options, debug);
  }
  IOStatus Sync(const IOOptions& options, IODebugContext* debug) override {
    IOStatus status = quietly([&] { return target()->Sync(options, debug); });
    if (manifest_) {
      owner_.edit_ledger(false, [&] { owner_.ledger_.files[*manifest_] = {true, size_, size_}; });
    }
    return status;
  }
  IOStatus Fsync(const IOOptions& options, IODebugContext* debug) override {
    return quietly([&] { return target()->Fsync(options, debug); });
  }
  IOStatus Close(const IOOptions& options, IODebugContext* debug) override {
    return quietly([&] { return target()->Close(options, debug); });
  }

 private:
  template <class Change>
  IOStatus quietly(const Change& change) {
    owner_.unless_stopped(change).PermitUncheckedError();
    return IOStatus::OK();
  }

  FailStopFileSystem& owner_;
  const std::optional<std::int64_t> wal_, manifest_;
  std::int64_t size_ = 0;
};

FailStopFileSystem::FailStopFileSystem(std::filesystem::path folder, Ledger ledger,
                                       OnFailure on_failure)
    : FileSystemWrapper(FileSystem::Default()),
      folder_(std::move(folder)),
      on_failure_(std::move(on_failure)),
      ledger_(std::move(ledger)) {}

rocksdb::Status FailStopFileSystem::status() const {
  if (!stopped_) return {};
  const std::lock_guard lock(mutex_);
  return failure_;
}

void FailStopFileSystem::stop_on(const rocksdb::Status& status) {
  if (status.ok()) return;
  const std::lock_guard lock(mutex_);
  if (stopped_.exchange(true)) return;
  failure_ = status;
  // Under the lock, so that no write fails before readiness and the log say why.
  on_failure_(status);
}

void FailStopFileSystem::acknowledge(bool synced) {
  const std::lock_guard lock(mutex_);
  for (const auto& [number, size] : appended_) {
    Ledger::Entry& entry = ledger_.files[number];
    entry.written = size;
    if (synced) entry.synced = size;
  }
}

void FailStopFileSystem::save_ledger() {
  edit_ledger(false, [] {});
}

void FailStopFileSystem::mark_clean_stop() {
  edit_ledger(true, [&] { ledger_.clean_stop = true; });
}

void FailStopFileSystem::drop_unacknowledged() {
  const std::lock_guard lock(mutex_);
  for (const auto& [number, size] : appended_) {
    const auto path = wal_path(folder_, number);
    const auto acknowledged = static_cast<std::uintmax_t>(ledger_.files[number].written);
    if (std::filesystem::file_size(path) > acknowledged)
      std::filesystem::resize_file(path, acknowledged);
  }
}

IOStatus FailStopFileSystem::NewWritableFile(const std::string& path,
                                             const rocksdb::FileOptions& options,
                                             std::unique_ptr<rocksdb::FSWritableFile>* out,
                                             IODebugContext* debug) {
  std::unique_ptr<rocksdb::FSWritableFile> file;
  IOStatus status =
      unless_stopped([&] { return target()->NewWritableFile(path, options, &file, debug); });
  if (status.ok()) *out = std::make_unique<Writable>(std::move(file), *this, path);
  return status;
}

IOStatus FailStopFileSystem::DeleteFile(const std::string& path, const IOOptions& options,
                                        IODebugContext* debug) {
  const auto wal = wal_number(path);
  if (const auto number = wal ? wal : manifest_number(path)) {
    // The ledger on disk must never list a log that was deleted on purpose.
    edit_ledger(wal.has_value(), [&] {
      ledger_.files.erase(*number);
      appended_.erase(*number);
    });
  }
  return stopped_ ? IOStatus::OK() : target()->DeleteFile(path, options, debug);
}

// RocksDB expects some renames to fail, and reports the others itself.
IOStatus FailStopFileSystem::RenameFile(const std::string& from, const std::string& to,
                                        const IOOptions& options, IODebugContext* debug) {
  if (stopped_) return IOStatus::IOError("writing has stopped");
  return target()->RenameFile(from, to, options, debug);
}

}  // namespace muster::database
