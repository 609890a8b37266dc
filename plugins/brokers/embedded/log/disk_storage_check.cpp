// See disk_storage.hpp. Checks of the whole directory: at startup, and for `muster data`.
#include <fcntl.h>

#include <algorithm>
#include <cstdio>
#include <limits>
#include <set>

#include <database/faults.hpp>

#include "log/access_file.hpp"
#include "log/disk_storage.hpp"
#include "log/log_salvage.hpp"
#include "log/producer_replay.hpp"
#include "log/segments.hpp"

namespace muster::embedded {
namespace {

namespace fs = std::filesystem;

// Bounds the startup time. The remaining segments are verified when they are first read.
constexpr std::int64_t verified_at_startup_bytes = std::int64_t{256} << 20;
constexpr std::int64_t verify_everything = std::numeric_limits<std::int64_t>::max();

std::string about_orphan(const fs::path& folder) {
  return folder.string() + " belongs to no topic; `muster data repair` makes it readable";
}

}  // namespace

std::string DiskStorage::folder_of(const protocol::Uuid& topic, std::int32_t partition) const {
  return segments_of(topic) / std::to_string(partition);
}

LogSurvey DiskStorage::survey(const protocol::Uuid& topic, std::int32_t partition,
                              std::int64_t& budget_bytes) const {
  return survey_log(folder_of(topic, partition),
                    read_log_record(*database_, {topic, partition}, boot_id_), budget_bytes);
}

std::string DiskStorage::missing_database() const {
  if (database_->files().exists() || database::list(segments_root()).empty()) return {};
  return (database_->folder() / "CURRENT").string() + " and the other database files are missing";
}

std::vector<protocol::Uuid> DiskStorage::orphans() const {
  std::set<std::string> known;
  for (const StoredTopic& topic : value_or_throw(topics())) known.insert(topic.id.to_string());
  for (const protocol::Uuid& id : value_or_throw(removals())) known.insert(id.to_string());
  std::vector<protocol::Uuid> found;
  for (const fs::path& folder : database::list(segments_root())) {
    const std::string name = folder.filename().string();
    const auto id = protocol::Uuid::from_string(name);
    if (id && !known.contains(name)) found.push_back(*id);
  }
  return found;
}

void DiskStorage::inspect() {
  const auto refuse = [&](const std::string& damage) {
    if (!damage.empty())
      throw std::runtime_error(database::describe_damage(damage, database_->folder()));
  };
  database_->files().inspect();
  refuse(missing_database());
  refuse(AccessFile(*database_).read().damage);
  if (!database_->files().exists()) return;
  value_or_throw(check_format());
  std::int64_t budget_bytes = verified_at_startup_bytes;
  for (const StoredTopic& topic : value_or_throw(topics())) {
    for (std::int32_t partition = 0; partition < topic.partition_count; ++partition) {
      LogSurvey found = survey(topic.id, partition, budget_bytes);
      refuse(found.damage);
      surveys_.emplace(folder_of(topic.id, partition), std::move(found));
    }
  }
  for (const auto& id : orphans()) database_->log(MUSTER_LOG_WARN, about_orphan(segments_of(id)));
}

LogSurvey DiskStorage::take_survey(const protocol::Uuid& topic, std::int32_t partition) {
  {
    const std::lock_guard lock(surveys_mutex_);
    if (auto known = surveys_.extract(folder_of(topic, partition)))
      return std::move(known.mapped());
  }
  std::int64_t budget_bytes = 0;
  return survey(topic, partition, budget_bytes);
}

void DiskStorage::verify(const fs::path& folder, const sdk::Findings& out) {
  if (!fs::exists(folder)) return out.note(folder.string() + " does not exist");
  DiskStorage storage(std::make_shared<RocksDatabase>(folder, this_boot()), this_boot());
  database::Database& files = storage.database_->files();
  if (!files.verify(out)) return out.note("the segments cannot be checked without the database");
  if (const std::string missing = storage.missing_database(); !missing.empty()) out.damage(missing);
  const std::string access_damage = AccessFile(*storage.database_).read().damage;
  if (!access_damage.empty()) out.damage(access_damage);
  if (!files.exists()) return;
  value_or_throw(storage.check_format());
  for (const auto& id : storage.orphans()) out.note(about_orphan(storage.segments_of(id)));
  storage.check_logs(out, false);
}

void DiskStorage::repair(const fs::path& folder, const protocol::Uuid& new_cluster_id,
                         const sdk::Findings& out) {
  DiskStorage storage(std::make_shared<RocksDatabase>(folder, this_boot()), this_boot());
  database::Database& files = storage.database_->files();
  const bool damaged = !files.verify(out);
  const std::string missing = storage.missing_database();
  if (!missing.empty()) out.damage(missing);
  if (damaged) {
    files.repair(out);
  } else {
    files.activate();
  }
  value_or_throw(storage.begin(new_cluster_id));
  // Skips the producer ids whose reservation may have been lost.
  if (damaged || !missing.empty())
    value_or_throw(storage.reserve_producer_ids(std::int64_t{1} << 40));
  AccessFile(*storage.database_).repair(out);
  storage.adopt_orphans(out);
  storage.check_logs(out, true);
}

// Also restores the partitions of a topic whose growth was lost.
void DiskStorage::adopt_orphans(const sdk::Findings& out) {
  std::vector<StoredTopic> all = value_or_throw(topics());
  for (const protocol::Uuid& id : orphans())
    all.push_back({"recovered-" + id.to_string(), id, 0, {{"retention.ms", "-1"}}});
  StoredChange change;
  for (StoredTopic& topic : all) {
    const std::int32_t recorded = topic.partition_count;
    for (const fs::path& folder : database::list(segments_of(topic.id))) {
      const std::string name = folder.filename().string();
      constexpr std::size_t most_digits = 6;
      if (name.size() > most_digits || name.find_first_not_of("0123456789") != std::string::npos)
        continue;
      topic.partition_count = std::max(topic.partition_count, std::stoi(name) + 1);
    }
    if (topic.partition_count == recorded) continue;
    if (recorded == 0) out.loss("the name and configs of the topic that is now " + topic.name);
    change.put.push_back(std::move(topic));
  }
  if (!change.put.empty()) value_or_throw(apply(change));
}

void DiskStorage::check_aborted(const protocol::Uuid& topic, std::int32_t partition,
                                const LogSurvey& found,
                                const std::function<void(const std::string&)>& report,
                                bool repair) {
  AbortedRanges stored(*database_, {topic, partition}, found.end());
  std::vector<AbortedRange> derived;
  std::int64_t missing = 0;
  ProducerReplay(std::numeric_limits<std::int64_t>::max(), [&](const AbortedRange& range,
                                                               bool has_records) {
    if (range.last_offset < found.record.start) return;
    if (repair) derived.push_back(range);
    // Opening the log adds the ranges from aborts_end on.
    if (has_records && range.last_offset < found.record.aborts_end &&
        !stored.has_marker_at(range.last_offset))
      ++missing;
  }).replay(folder_of(topic, partition), found, 0);
  if (missing > 0)
    report(sdk::text("the database lacks ", missing, " of its aborted transactions"));
  if (repair) stored.assign(derived);
}

void DiskStorage::check_logs(const sdk::Findings& out, bool repair) {
  fs::path backup;
  std::int64_t budget_bytes = verify_everything;
  for (const StoredTopic& topic : value_or_throw(topics())) {
    for (std::int32_t partition = 0; partition < topic.partition_count; ++partition) {
      const std::string folder = folder_of(topic.id, partition);
      const LogSurvey found = survey(topic.id, partition, budget_bytes);
      const std::string name = sdk::text(topic.name, "-", partition);
      const auto report = [&](const std::string& what) { out.damage(sdk::text(name, ": ", what)); };
      if (found.damage.empty()) {
        for (const std::string& note : found.notes)
          out.note(repair ? note : "when the log is opened: " + note);
        if (repair) Segments(files_, folder).restore(found);
        check_aborted(topic.id, partition, found, report, repair);
        continue;
      }
      report(found.damage);
      if (!repair) continue;
      const std::string copy = folder + ".repairing";
      fs::remove_all(copy);
      database::create_durably(copy);
      const AbortedRanges aborted(*database_, {topic.id, partition}, plausible_below);
      salvage_log({name, folder, copy, found.record, aborted}, out);
      bool exchanged = false;
      if (fs::exists(folder)) {
        if (backup.empty()) backup = database::create_backup_folder(database_->folder());
        // Where the file system can exchange them, an interrupted repair leaves no gap.
        exchanged =
            ::renameat2(AT_FDCWD, copy.c_str(), AT_FDCWD, folder.c_str(), RENAME_EXCHANGE) == 0;
        fs::rename(exchanged ? copy : folder, backup / name);
        database::File(backup).sync();
        out.note("the original segments are in " + (backup / name).string());
      }
      if (!exchanged) fs::rename(copy, folder);
      database::File(segments_of(topic.id)).sync();
      check_aborted(topic.id, partition, survey(topic.id, partition, budget_bytes), report, true);
    }
  }
}

}  // namespace muster::embedded
