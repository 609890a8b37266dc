// Everything of the broker that lasts: one database knows its metadata and its logs, so that a
// topic and its records come and go in one write; the batches lie in segments. Any thread.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "log/file_budget.hpp"
#include "log/log_volume.hpp"
#include "log/rocks_database.hpp"
#include "log/rocks_keys.hpp"
#include "log/segment_file.hpp"
#include "topics/metadata_storage.hpp"

namespace muster::embedded {

class DiskStorage final : public LogStorage, public MetadataStorage {
 public:
  // `new_cluster_id` is for a folder that has none yet; `boot_id` is another one after every start
  // of the machine. Nothing is changed if the database or any log is damaged.
  static Stored<std::shared_ptr<DiskStorage>> open(const std::filesystem::path& folder,
                                                   const protocol::Uuid& new_cluster_id,
                                                   std::string boot_id = this_boot(),
                                                   const database::Logger& log = {});
  static std::string this_boot();
  // `muster data verify` and `repair`. They throw if the files cannot be accessed.
  static void verify(const std::filesystem::path& folder, const sdk::Findings& out);
  static void repair(const std::filesystem::path& folder, const protocol::Uuid& new_cluster_id,
                     const sdk::Findings& out);

  Stored<OpenedLog> open(const protocol::Uuid& topic, std::int32_t partition,
                         std::int64_t producers_since_ms) override;
  StoragePlace place() const override;
  std::string not_ready() const override;

  std::string cluster_id() const override { return cluster_id_; }
  Stored<std::vector<StoredTopic>> topics() const override;
  Stored<void> apply(const StoredChange& change) override;
  Stored<std::int64_t> reserve_producer_ids(std::int64_t count) override;
  Stored<AccessState> access() const override;
  Stored<void> store_access(const AccessState& state) override;

 private:
  DiskStorage(std::shared_ptr<RocksDatabase> database, std::string boot_id)
      : database_(std::move(database)),
        files_(std::make_shared<SegmentFiles>(cached_files_limit())),
        boot_id_(std::move(boot_id)) {}
  Stored<void> begin(const protocol::Uuid& new_cluster_id);
  // After inspect() and begin(). Throws on failure.
  void begin_run();
  // That were cut short.
  Stored<std::vector<protocol::Uuid>> removals() const;
  Stored<void> remove_segments(const std::vector<protocol::Uuid>& topics);
  std::filesystem::path segments_of(const protocol::Uuid& topic) const;
  std::filesystem::path segments_root() const;
  std::string folder_of(const protocol::Uuid& topic, std::int32_t partition) const;
  // Returns the stored version, if there is one yet and it can be read.
  Stored<std::optional<std::int64_t>> check_format() const;

  // These throw on failure.
  void inspect();
  LogSurvey survey(const protocol::Uuid& topic, std::int32_t partition,
                   std::int64_t& budget_bytes) const;
  LogSurvey take_survey(const protocol::Uuid& topic, std::int32_t partition);
  std::string missing_database() const;
  // Topics that have segments but no metadata.
  std::vector<protocol::Uuid> orphans() const;
  void adopt_orphans(const sdk::Findings& out);
  // Of a log without damage. A repair derives them again.
  void check_aborted(const protocol::Uuid& topic, std::int32_t partition, const LogSurvey& found,
                     const std::function<void(const std::string&)>& report, bool repair);
  void check_logs(const sdk::Findings& out, bool repair);

  const std::shared_ptr<RocksDatabase> database_;
  const std::shared_ptr<SegmentFiles> files_;
  const std::string boot_id_;
  const std::shared_ptr<LogVolume> volume_ = std::make_shared<LogVolume>(database_, boot_id_);
  std::mutex surveys_mutex_;                  // guards surveys_
  std::map<std::string, LogSurvey> surveys_;  // from inspect(), until their logs are opened
  std::string cluster_id_;
  std::int32_t leader_epoch_ = 0;
  std::mutex producer_ids_mutex_;
};

}  // namespace muster::embedded
