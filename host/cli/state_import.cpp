// `muster state import`. No store can write all shards atomically, so it goes in steps:
//
// 1. Verify the whole file, and check that the store may be overwritten.
// 2. Put a mark in every shard. Hosts and exports refuse a shard that has one.
// 3. Replace each shard's records with those of the file.
// 4. Read them back through a new instance of the store, and only then remove the marks.
#include "cli/state_import.hpp"

#include "cli/group_stored_steering.hpp"
#include "dispatch/configs.hpp"
#include "dispatch/features.hpp"
#include "runtime/history/history.hpp"
#include "runtime/import_mark.hpp"
#include "runtime/protocol_set.hpp"
#include "service/data_folder.hpp"
#include "service/state/offline_store.hpp"
#include "service/storage.hpp"

#include <base/temporary_directory.hpp>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <utility>

namespace muster::host::state {
namespace {

Change restored_mark() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return {std::string(restored_mark_key), std::to_string(now / std::chrono::milliseconds(1))};
}

// Larger commits are hardly faster, and may exceed what a state topic of 1 MiB messages takes.
constexpr std::uint64_t preferred_batch_bytes = std::uint64_t{512} << 10;

// Identifies a shard's records and their order.
struct Digest {
  void add(std::string_view key, std::string_view value) {
    ++records;
    for (const std::string_view part : {key, value}) {
      hash = hash * 1'000'003 + std::hash<std::string_view>{}(part);
    }
  }
  friend bool operator==(const Digest&, const Digest&) = default;

  std::uint64_t records = 0;
  std::size_t hash = 0;
};

// Commits one shard's changes in order, in batches of at most `limit` bytes or one record.
class Batches {
 public:
  Batches(OfflineStore& store, const ShardId& shard, std::uint64_t limit)
      : store_(store), shard_(shard), limit_(limit) {}

  Result<> add(Change change) {
    const std::size_t size = change.key.size() + (change.value ? change.value->size() : 0);
    const Result<> room = bytes_ + size > limit_ ? flush() : Result<>();
    bytes_ += size;
    changes_.push_back(std::move(change));
    return room;
  }

  Result<> flush() {
    bytes_ = 0;
    return changes_.empty() ? Result<>() : store_.commit(shard_, std::exchange(changes_, {}));
  }

 private:
  OfflineStore& store_;
  const ShardId& shard_;
  std::uint64_t limit_;
  std::uint64_t bytes_ = 0;
  std::vector<Change> changes_;
};

// The record types that a host with these plugins reads. `muster serve` reports conflicts.
ProtocolSet protocols_of(const Registry& registry, std::string_view space) {
  std::vector<const muster_group_protocol_v1*> tables{config_protocol(), feature_protocol()};
  for (const Export& bound : registry.bound_groups()) {
    tables.push_back(static_cast<const muster_group_protocol_v1*>(bound.table));
  }
  ProtocolSet protocols;
  for (const muster_group_protocol_v1* table : tables) {
    if (space == table->shard_space) (void)protocols.add({{}, table, nullptr});
  }
  return protocols;
}

std::vector<ShardId> missing_shards(const FileHeader& header) {
  std::vector<ShardId> shards;
  shards.reserve(header.missing.size());
  for (const std::uint32_t position : header.missing) {
    shards.push_back({header.spaces[position / header.shards], position % header.shards});
  }
  return shards;
}

Result<std::vector<ShardId>> damaged_among(OfflineStore& store,
                                           const std::vector<ShardId>& shards) {
  std::vector<ShardId> damaged;
  for (const ShardId& shard : shards) {
    const Result<> read = store.read_shared(shard, [](auto, auto) { return Result<>(); });
    if (!read && !store.found_damage()) return std::unexpected(read.error());
    if (!read) damaged.push_back(shard);
  }
  return damaged;
}

class Import {
 public:
  Import(const HostConfig& config, const Composition& composition, std::filesystem::path file)
      : config_(config),
        composition_(composition),
        file_(std::move(file)),
        plugin_(composition.registry->bound_store()),
        max_batch_bytes_(static_cast<const muster_store_v1*>(plugin_.table)->max_batch_bytes) {}

  Result<> verify_file();
  Result<> write(DataFolder& folder, bool replace);
  Result<> confirm(DataFolder& folder);
  // Fills the summary as `write` would.
  Result<> preview(DataFolder& folder, bool replace);

  Imported summary;
  // `verify_file` adds the records of the shards that are listed here.
  std::map<ShardId, std::vector<Change>> kept;
  bool has_written = false;

 private:
  Result<FileReader> start_reading();
  // Calls `visit` for each record of the reader's current shard.
  Result<> read_shard(FileReader& reader, const std::function<Result<>(Record&)>& visit) const;
  Result<> open(OfflineStore& store) const;
  Result<> mark_damaged_shards(DataFolder& folder, bool replace);
  Result<std::vector<ShardId>> replaceable_damage(OfflineStore& store, bool replace) const;
  using ReadShard = std::function<Result<>(const ShardId&, const OfflineStore::Visit&)>;
  Result<> compare(const ReadShard& read, bool replace);
  Result<> clear(OfflineStore& store, const ShardId& shard) const;
  [[nodiscard]] Batches batches(OfflineStore& store, const ShardId& shard) const {
    return {store, shard, std::min(max_batch_bytes_, preferred_batch_bytes)};
  }
  [[nodiscard]] std::unexpected<std::string> bad_file(const std::string& why) const {
    return std::unexpected(file_.string() + " " + why);
  }

  const HostConfig& config_;
  const Composition& composition_;
  std::filesystem::path file_;
  const Export& plugin_;
  std::uint64_t max_batch_bytes_;
  std::ifstream in_;
  StoredSteering steering_;             // of the file
  std::vector<std::string> spaces_;     // those of the file, then those that only the host has
  std::map<ShardId, Digest> expected_;  // for every shard of `spaces_`
};

Result<FileReader> Import::start_reading() {
  in_.clear();
  in_.seekg(0);
  auto reader = FileReader::open(in_);
  if (!reader) return bad_file(reader.error());
  if (reader->header().shards != config_.shard_count) {
    const std::string shards = std::to_string(reader->header().shards);
    return bad_file("has " + shards + " shards, but the configuration has " +
                    std::to_string(config_.shard_count) +
                    "; set offsets.topic.num.partitions=" + shards);
  }
  return reader;
}

Result<> Import::read_shard(FileReader& reader,
                            const std::function<Result<>(Record&)>& visit) const {
  for (Record record;;) {
    const Result<bool> more = reader.next(record);
    if (!more) return bad_file(more.error());
    if (!*more) return {};
    if (record.key == relay_mark_key) continue;  // Version 0.3.0 exports it.
    if (Result<> visited = visit(record); !visited) return visited;
  }
}

Result<> Import::verify_file() {
  std::error_code error;
  if (!std::filesystem::is_regular_file(file_, error)) {
    return bad_file(error ? "cannot be read: " + error.message() : "is not a regular file");
  }
  in_.open(file_, std::ios::binary);
  if (!in_) return bad_file("cannot be read: " + std::generic_category().message(errno));
  auto reader = start_reading();
  if (!reader) return std::unexpected(reader.error());
  summary.header = reader->header();
  spaces_ = summary.header.spaces;
  for (const std::string& space : spaces_of(*composition_.registry)) {
    if (std::ranges::count(spaces_, space) == 0) spaces_.push_back(space);
  }
  for (const ShardId& shard : shards_of(spaces_, config_.shard_count)) expected_[shard] = {};

  for (const ShardId& shard : shards_of(summary.header.spaces, config_.shard_count)) {
    const ProtocolSet protocols = protocols_of(*composition_.registry, shard.space);
    Digest& digest = expected_[shard];
    Result<> read = read_shard(*reader, [&](const Record& record) -> Result<> {
      const std::size_t size = record.key.size() + record.value.size();
      if (size > max_batch_bytes_) {
        return bad_file("has a record of " + std::to_string(size) + " bytes in " + shard.text() +
                        ", but the store '" + plugin_.definition + "' takes at most " +
                        std::to_string(max_batch_bytes_));
      }
      const auto type = static_cast<std::int16_t>(static_cast<std::uint8_t>(record.key[0]) << 8 |
                                                  static_cast<std::uint8_t>(record.key[1]));
      if (protocols.owner_of_type(type) < 0 && type != history_record_type)
        ++summary.unclaimed[type];
      digest.add(record.key, record.value);
      steering_.add(record.key, record.value);
      if (kept.contains(shard)) kept[shard].push_back({record.key, record.value});
      return {};
    });
    if (!read) return read;
    summary.records += digest.records;
  }
  if (const Result<> end = reader->finish(); !end) return bad_file(end.error());
  return {};
}

Result<> Import::open(OfflineStore& store) const {
  if (Result<> made = store.create(); !made) return made;
  return store.open(spaces_);
}

// Finds out what the import changes, and whether it may.
Result<> Import::compare(const ReadShard& read, bool replace) {
  std::uint64_t records = 0;
  bool is_marked = false;
  StoredSteering present;
  for (const auto& [shard, digest] : expected_) {
    StoredSteering found;
    bool is_unfinished = false;
    Result<> loaded = read(shard, [&](std::string_view key, std::string_view value) {
      if (key != restored_mark_key && key != relay_mark_key) ++records;
      is_unfinished |= key == import_mark_key;
      found.add(key, value);
      return Result<>();
    });
    if (!loaded) return loaded;
    // What an interrupted import has left was never in force.
    if (!is_unfinished) present.merge(std::move(found));
    is_marked |= is_unfinished;
  }
  summary.changes = present.changes_to(steering_);
  if (records == 0 || replace) return {};
  if (is_marked) return std::unexpected(std::string(unfinished_import));
  return std::unexpected("the store '" + plugin_.definition + "' is not empty: it has " +
                         std::to_string(records) + " records; add --replace to delete them");
}

Result<> Import::clear(OfflineStore& store, const ShardId& shard) const {
  std::vector<std::string> keys;
  Result<> result = store.load(shard, [&](std::string_view key, std::string_view) {
    if (key != import_mark_key && key != relay_mark_key) keys.emplace_back(key);
    return Result<>();
  });
  Batches deletions = batches(store, shard);
  for (std::string& key : keys) {
    if (result) result = deletions.add({std::move(key), std::nullopt});
  }
  return result ? deletions.flush() : result;
}

// A store that has lost all shards counts as empty.
Result<std::vector<ShardId>> Import::replaceable_damage(OfflineStore& store, bool replace) const {
  auto damaged = damaged_among(store, shards_of(spaces_, config_.shard_count));
  if (!damaged || replace || damaged->empty() || damaged->size() == expected_.size())
    return damaged;
  return std::unexpected(
      damaged->front().text() +
      " is damaged; add --damaged to restore only such shards, or --replace to restore all");
}

// A store cannot be opened while it has a damaged shard.
Result<> Import::mark_damaged_shards(DataFolder& folder, bool replace) {
  OfflineStore store(config_, composition_, folder, true);
  if (Result<> opened = open(store); opened || !store.found_damage()) return opened;
  const auto damaged = replaceable_damage(store, replace);
  if (!damaged) return std::unexpected(damaged.error());
  for (const ShardId& shard : *damaged) {
    if (Result<> marked = store.replace(shard, {{std::string(import_mark_key), ""}}); !marked)
      return marked;
    has_written = true;
  }
  return {};
}

Result<> Import::preview(DataFolder& folder, bool replace) {
  OfflineStore store(config_, composition_, folder);
  if (shared_store_of(*composition_.registry) == nullptr) {
    if (Result<> opened = open(store); !opened) return opened;
    return compare(std::bind_front(&OfflineStore::load, &store), replace);
  }
  if (Result<> made = store.create(); !made) return made;
  if (const auto damaged = replaceable_damage(store, replace); !damaged)
    return std::unexpected(damaged.error());
  return compare(
      [&](const ShardId& shard, const OfflineStore::Visit& visit) {
        Result<> read = store.read_shared(shard, visit);
        return store.found_damage() ? Result<>() : read;
      },
      replace);
}

Result<> Import::write(DataFolder& folder, bool replace) {
  auto reader = start_reading();
  if (!reader) return std::unexpected(reader.error());
  if (shared_store_of(*composition_.registry) != nullptr) {
    if (Result<> marked = mark_damaged_shards(folder, replace); !marked) return marked;
  }
  OfflineStore store(config_, composition_, folder);
  if (Result<> opened = open(store); !opened) return opened;
  // This also loads every shard, which must precede its first commit.
  if (Result<> allowed =
          compare(std::bind_front(&OfflineStore::load, &store), replace || has_written);
      !allowed)
    return allowed;
  has_written = true;
  for (const auto& [shard, digest] : expected_) {
    if (Result<> marked = store.commit(shard, {{std::string(import_mark_key), ""}}); !marked) {
      return marked;
    }
  }
  for (const auto& [shard, digest] : expected_) {
    if (Result<> cleared = clear(store, shard); !cleared) return cleared;
  }
  for (const ShardId& shard : shards_of(summary.header.spaces, config_.shard_count)) {
    Batches records = batches(store, shard);
    Result<> written = read_shard(*reader, [&](Record& record) {
      return records.add({std::move(record.key), std::move(record.value)});
    });
    if (written) written = records.flush();
    if (!written) return written;
  }
  return {};
}

Result<> Import::confirm(DataFolder& folder) {
  OfflineStore store(config_, composition_, folder);
  if (Result<> opened = open(store); !opened) return opened;
  for (const auto& [shard, digest] : expected_) {
    Digest found;
    Result<> loaded = store.load(shard, [&](std::string_view key, std::string_view value) {
      if (key != import_mark_key && key != relay_mark_key) found.add(key, value);
      return Result<>();
    });
    if (!loaded) return loaded;
    if (found == digest) continue;
    return std::unexpected("after a restart, " + shard.text() + " of the store '" +
                           plugin_.definition + "' does not have the imported records; " +
                           "import into a store that keeps its state");
  }
  for (const auto& [shard, digest] : expected_) {
    if (Result<> done =
            store.commit(shard, {{std::string(import_mark_key), std::nullopt}, restored_mark()});
        !done) {
      return done;
    }
  }
  return {};
}

}  // namespace

Result<> restore_shards(
    const HostConfig& config, const Composition& composition, const RestoreOrder& order,
    const std::function<void(std::uint32_t shard, const Result<Imported>&)>& report) {
  std::vector<ShardId> shards =
      shards_of({"groups"}, order.shards.empty() ? config.shard_count : 0);
  for (const std::uint32_t shard : order.shards) {
    if (shard >= config.shard_count) {
      return std::unexpected("there is no shard " + std::to_string(shard) +
                             "; the configuration has " + std::to_string(config.shard_count));
    }
    shards.push_back({"groups", shard});
  }
  const base::TemporaryDirectory scratch("muster-import");
  DataFolder folder(scratch.path());
  OfflineStore store(config, composition, folder);
  if (Result<> made = store.create(); !made) return made;
  if (Result<> able = store.can_replace(); !able) return able;
  const auto damaged = damaged_among(store, shards);
  if (!damaged) return std::unexpected(damaged.error());
  if (order.shards.empty()) shards = *damaged;
  if (shards.empty()) return std::unexpected("no shard is damaged");

  const std::filesystem::path file = order.file.value_or("");
  Import run(config, composition, file);
  for (const ShardId& shard : shards) run.kept[shard];
  if (Result<> intact = order.file ? run.verify_file() : Result<>(); !intact) return intact;
  for (const ShardId& shard : missing_shards(run.summary.header)) {
    if (run.kept.contains(shard)) return std::unexpected(file.string() + " lacks " + shard.text());
  }
  for (auto& [shard, records] : run.kept) {
    StoredSteering steering;
    for (const Change& record : records) steering.add(record.key, record.value.value_or(""));
    Result<Imported> result =
        Imported{run.summary.header, records.size(), {}, StoredSteering().changes_to(steering)};
    records.push_back(restored_mark());
    if (std::ranges::count(*damaged, shard) == 0) {
      result = std::unexpected("cannot replace " + shard.text() + ": it is not damaged");
    } else if (!order.dry_run) {
      if (const Result<> done = store.replace(shard, records); !done)
        result = std::unexpected(done.error());
    }
    report(shard.index, result);
  }
  return {};
}

Result<Imported> import_state(const HostConfig& config, const Composition& composition,
                              const std::filesystem::path& file, ImportConsent consent) {
  Import run(config, composition, file);
  if (const Result<> intact = run.verify_file(); !intact) return std::unexpected(intact.error());
  if (!run.summary.header.missing.empty() && !consent.partial) {
    std::string names;
    for (const ShardId& shard : missing_shards(run.summary.header))
      names += (names.empty() ? "" : ", ") + shard.text();
    return std::unexpected(file.string() + " lacks " + names +
                           "; add --partial to begin without those groups");
  }

  // The state markers are not checked, since an import is the remedy that they ask for.
  const std::string& name = composition.registry->bound_store().definition;
  const bool is_shared = shared_store_of(*composition.registry) != nullptr;
  std::error_code absent;
  const bool uses_own = consent.dry_run
                            ? !is_shared && std::filesystem::exists(config.data_dir / name, absent)
                            : !is_shared || std::filesystem::exists(config.data_dir, absent);
  const base::TemporaryDirectory scratch("muster-import");
  DataFolder folder(uses_own ? config.data_dir : scratch.path());
  if (std::string why = folder.claim(); !why.empty()) return std::unexpected(std::move(why));

  if (consent.dry_run) {
    if (const Result<> seen = run.preview(folder, consent.replace); !seen)
      return std::unexpected(seen.error());
    return run.summary;
  }
  Result<> result = run.write(folder, consent.replace);
  if (result) result = run.confirm(folder);
  if (!result) {
    return std::unexpected(result.error() +
                           (run.has_written ? "\nthe import is incomplete; repeat it with --replace"
                                            : "\nnothing was imported"));
  }
  if (uses_own) result = mark_store(config.data_dir, name, is_shared);
  if (!result) return std::unexpected("the state is imported, but Muster " + result.error());
  return run.summary;
}

}  // namespace muster::host::state
