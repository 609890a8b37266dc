#include "author/store_check/store_driver.hpp"

#include "plugins/library.hpp"
#include "plugins/probe_host.hpp"
#include "runtime/bytes.hpp"

#include <base/ascii.hpp>

#include <array>
#include <span>

namespace muster::host::store_check {
namespace {

muster_bytes bytes_of(std::string_view text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

std::string refusal_text(muster_code code, const ErrorText& error) {
  return code_name(code) + (error.text().empty() ? "" : ": " + error.text());
}

const void* probe_service(std::string_view id) {
  return probe_host().get_service(probe_host().self, to_abi(id));
}

const muster_log_v1 remembering_log{
    sizeof(muster_log_v1), nullptr,
    [](void*, std::int32_t level, muster_str message) {
      if (level >= MUSTER_LOG_WARN) remember_log(from_abi(message));
    },
    [](void*, std::int32_t level) -> std::int32_t { return level >= MUSTER_LOG_WARN ? 1 : 0; }};

// The record sink of one `load`.
struct LoadedRecords {
  static void take(void* self, std::uint64_t sequence, muster_bytes key, muster_bytes value) {
    auto& [contents, previous] = *static_cast<LoadedRecords*>(self);
    const auto refuse = [&](const std::string& how) {
      fail("load returned key " + printable(text_from_abi(key)) + " " + how);
    };
    if (value.data == nullptr) refuse("with a null value, which the host replays as a tombstone");
    if (!contents.emplace(text_from_abi(key), Stored{sequence, std::string(text_from_abi(value))})
             .second) {
      refuse("twice");
    }
    if (previous && sequence <= *previous) {
      refuse("with sequence " + std::to_string(sequence) + " after sequence " +
             std::to_string(*previous) + ", but sequences must ascend");
    }
    previous = sequence;
  }

  Contents contents;
  std::optional<std::uint64_t> previous;
};

}  // namespace

std::string code_name(muster_code code) {
  constexpr std::array names{"MUSTER_OK",      "MUSTER_INVALID_ARGUMENT", "MUSTER_UNAVAILABLE",
                             "MUSTER_CORRUPT", "MUSTER_INTERNAL",         "MUSTER_FENCED"};
  const auto index = static_cast<std::size_t>(code);
  return index < names.size() ? names[index] : "code " + std::to_string(code);
}

std::string printable(std::string_view bytes) {
  constexpr std::size_t shown = 24;
  std::string text = "'";
  for (const char letter : bytes.substr(0, shown)) {
    const auto byte = static_cast<unsigned char>(letter);
    if (byte >= ' ' && byte <= '~') {
      text += letter;
    } else {
      text += "\\x" + base::hex_byte(byte);
    }
  }
  return text + (bytes.size() > shown ? "...' (" + std::to_string(bytes.size()) + " bytes)" : "'");
}

LoadedStore::LoadedStore(const Request& request) {
  const muster_plugin* descriptor = nullptr;
  during("the loading of " + request.library.filename().string(), [&] {
    const auto library = Library::load(std::filesystem::absolute(request.library));
    if (!library) fail(library.error());
    descriptor = &library->descriptor();
  });
  OptionsInput input;
  input.alone = true;
  OptionDeclarer& declarer = input.declarers.emplace_back();
  declarer.definition = request.export_name;
  for (const muster_export& one : std::span(descriptor->exports, descriptor->export_count)) {
    declarer.exports.push_back(&one);
    if (one.name == request.export_name && std::string(one.interface_id) == MUSTER_IFACE_STORE) {
      exported = {declarer.definition, one.name, one.interface_id, one.table, &one};
    }
  }
  if (exported.table == nullptr) {
    fail(request.library.string() + " exports no store named '" + request.export_name + "'");
  }
  for (const auto& [name, text] : request.options) {
    ConfiguredValue& value = input.values.emplace_back();
    value.name = name;
    value.text = text;
    value.from_command_line = true;
    value.origin.file = "--set";
  }
  auto built = Options::build(input);
  if (!built) fail(built.error().errors.front().message);
  options = std::move(*built);
}

StoreDriver::StoreDriver(const Request& request, const std::filesystem::path& folder)
    : plugin_(request),
      table_(*static_cast<const muster_store_v1*>(plugin_.exported.table)),
      folder_(folder.string()),
      host_(probe_host()),
      node_(*static_cast<const muster_node_v1*>(probe_service(MUSTER_SERVICE_NODE))) {
  host_.self = this;
  host_.get_service = &get_service;
  node_.self = this;
  node_.data_folder = [](void* self, const muster_bytes_sink* out) -> muster_code {
    out->bytes(out->self, bytes_of(static_cast<StoreDriver*>(self)->folder_));
    return MUSTER_OK;
  };
}

const void* StoreDriver::get_service(void* self, muster_str id) {
  if (from_abi(id) == MUSTER_SERVICE_NODE) return &static_cast<StoreDriver*>(self)->node_;
  if (from_abi(id) == MUSTER_SERVICE_LOG) return &remembering_log;
  return probe_service(from_abi(id));
}

void StoreDriver::create() {
  {
    const std::lock_guard lock(mutex_);
    destroyed_ = false;
  }
  const muster_options* options = plugin_.options->table_for(plugin_.exported.definition);
  ErrorText error;
  during("create", [&] { self_ = table_.create(&host_, options, error.sink()); });
  if (self_ != nullptr) return;
  fail("create failed" + (error.text().empty() ? " without a message" : ": " + error.text()));
}

void StoreDriver::destroy() {
  if (self_ == nullptr) return;
  during("destroy", [&] { table_.destroy(std::exchange(self_, nullptr)); });
  const std::lock_guard lock(mutex_);
  destroyed_ = true;
  epochs_.clear();
  for (const Commit& commit : commits_) {
    if (!commit.code) fail("destroy returned before done was called for " + commit.name);
  }
}

std::optional<std::string> StoreDriver::try_open(const std::string& space, std::uint32_t shards) {
  {
    const std::lock_guard lock(mutex_);
    shard_counts_[space] = shards;
    std::erase_if(epochs_, [&](const auto& entry) { return entry.first.space == space; });
  }
  ErrorText error;
  muster_code code = MUSTER_OK;
  during("open", [&] { code = table_.open(self_, to_abi(space), shards, &events_, error.sink()); });
  if (code == MUSTER_OK) return std::nullopt;
  return refusal_text(code, error);
}

void StoreDriver::open(const std::string& space, std::uint32_t shards) {
  if (const auto refusal = try_open(space, shards)) fail("open returned " + *refusal);
}

void StoreDriver::gained(void* self, muster_str space, std::uint32_t shard, std::uint64_t epoch) {
  auto& driver = *static_cast<StoreDriver*>(self);
  const std::lock_guard lock(driver.mutex_);
  if (driver.destroyed_) fail("gained was called after destroy returned");
  const std::string event = "gained reported shard " + std::to_string(shard);
  const auto known = driver.shard_counts_.find(std::string(from_abi(space)));
  if (known == driver.shard_counts_.end()) {
    fail(event + " of space " + printable(from_abi(space)) + ", which was not opened");
  }
  if (shard >= known->second) {
    fail(event + " of a space with " + std::to_string(known->second) + " shards");
  }
  if (epoch == 0) fail(event + " with epoch 0, which means that the shard is not owned");
  driver.epochs_[{known->first, shard}] = epoch;
  driver.changed_.notify_all();
}

void StoreDriver::lost(void* self, muster_str space, std::uint32_t shard) {
  auto& driver = *static_cast<StoreDriver*>(self);
  const std::lock_guard lock(driver.mutex_);
  if (driver.destroyed_) fail("lost was called after destroy returned");
  driver.epochs_.erase({std::string(from_abi(space)), shard});
}

std::uint64_t StoreDriver::epoch(const ShardId& shard) {
  std::uint64_t found = 0;
  during("the wait for gained of shard " + std::to_string(shard.index), [&] {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return epochs_.contains(shard); });
    found = epochs_.at(shard);
  });
  return found;
}

Contents StoreDriver::load(const ShardId& shard, std::uint64_t epoch) {
  const std::string name = "the load of shard " + std::to_string(shard.index);
  LoadedRecords loaded;
  const muster_record_sink sink{sizeof sink, &loaded, &LoadedRecords::take};
  during(name, [&] {
    ErrorText error;
    const muster_code code =
        table_.load(self_, to_abi(shard.space), shard.index, epoch, &sink, error.sink());
    if (code != MUSTER_OK) fail(name + " returned " + refusal_text(code, error));
  });
  return std::move(loaded.contents);
}

Commit& StoreDriver::commit(const ShardId& shard, std::uint64_t epoch, std::uint64_t sequence,
                            Batch batch, std::function<void(muster_code)> on_done) {
  std::unique_lock lock(mutex_);
  Commit& call = commits_.emplace_back();
  call.driver = this;
  call.name = "the commit of sequence " + std::to_string(sequence) + " to shard " +
              std::to_string(shard.index);
  call.batch = std::move(batch);
  call.on_done = std::move(on_done);
  for (const auto& [key, value] : call.batch) {
    call.records.push_back({bytes_of(key), value ? bytes_of(*value) : muster_bytes{}});
  }
  lock.unlock();
  during(call.name, [&] {
    table_.commit(self_, to_abi(shard.space), shard.index, epoch, sequence, call.records.data(),
                  static_cast<std::uint32_t>(call.records.size()), &done, &call);
  });
  return call;
}

void StoreDriver::done(void* owner, muster_code code) {
  auto& commit = *static_cast<Commit*>(owner);
  std::unique_lock lock(commit.driver->mutex_);
  if (commit.driver->destroyed_) fail("done was called after destroy returned, for " + commit.name);
  if (std::exchange(commit.done_called, true)) fail("done was called twice for " + commit.name);
  lock.unlock();
  if (commit.on_done) commit.on_done(code);
  lock.lock();
  commit.code = code;
  commit.driver->changed_.notify_all();
}

muster_code StoreDriver::await(const Commit& commit) {
  during("the wait for done of " + commit.name, [&] {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return commit.code.has_value(); });
  });
  return commit.code.value();
}

std::string StoreDriver::owner(const ShardId& shard) {
  BytesCollector address;
  during("owner", [&] {
    const muster_code code = table_.owner(self_, to_abi(shard.space), shard.index, address.sink());
    if (code != MUSTER_OK) fail("owner returned " + code_name(code) + " for a gained shard");
  });
  return address.text();
}

}  // namespace muster::host::store_check
