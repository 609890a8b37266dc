// Calls a store through its C table, in the child process of a check. A violation of the contract
// that one call reveals, such as a second `done` or a key that is loaded twice, fails the check.
#pragma once

#include "author/store_check/child.hpp"
#include "config/options.hpp"
#include "plugins/registry.hpp"

#include <muster/abi/store.h>

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <optional>

namespace muster::host::store_check {

struct Record {
  std::string key;
  std::optional<std::string> value;  // Nothing is a tombstone.
};
using Batch = std::vector<Record>;

struct Stored {
  std::uint64_t sequence = 0;
  std::string value;

  friend bool operator==(const Stored&, const Stored&) = default;
};
using Contents = std::map<std::string, Stored>;

struct ShardId {
  std::string space;
  std::uint32_t index = 0;

  friend auto operator<=>(const ShardId&, const ShardId&) = default;
};

// For messages: a code's name, and the start of any bytes as printable text in quotes.
[[nodiscard]] std::string code_name(muster_code code);
[[nodiscard]] std::string printable(std::string_view bytes);

// The store that a request names, with its options. Fails the check if there is none.
struct LoadedStore {
  explicit LoadedStore(const Request& request);

  Export exported;
  std::unique_ptr<Options> options;
};

class StoreDriver;

// One call of `commit`. Its records stay allocated, so a store that does not copy them fails only
// the check that overwrites them.
struct Commit {
  StoreDriver* driver = nullptr;
  std::string name;  // "the commit of sequence 4 to shard 0"
  Batch batch;
  std::vector<muster_record> records;
  std::function<void(muster_code)> on_done;
  bool done_called = false;
  std::optional<muster_code> code;  // Set after `on_done` has returned.
};

// `epoch`, `load`, `commit` and `await` may run on several threads, for different shards.
class StoreDriver {
 public:
  StoreDriver(const Request& request, const std::filesystem::path& folder);

  void create();
  // Fails the check if a commit is left without its `done`. Does nothing without an instance.
  void destroy();

  // Returns the code and message with which the store refused, or nothing.
  [[nodiscard]] std::optional<std::string> try_open(const std::string& space, std::uint32_t shards);
  void open(const std::string& space, std::uint32_t shards);
  // Waits until the shard is gained after the latest `open`.
  std::uint64_t epoch(const ShardId& shard);
  Contents load(const ShardId& shard, std::uint64_t epoch);
  // `on_done` runs inside the store's call of `done`.
  Commit& commit(const ShardId& shard, std::uint64_t epoch, std::uint64_t sequence, Batch batch,
                 std::function<void(muster_code)> on_done = {});
  muster_code await(const Commit& commit);
  std::string owner(const ShardId& shard);

  [[nodiscard]] std::uint64_t max_batch_bytes() const { return table_.max_batch_bytes; }

 private:
  static const void* get_service(void* self, muster_str id);
  static void gained(void* self, muster_str space, std::uint32_t shard, std::uint64_t epoch);
  static void lost(void* self, muster_str space, std::uint32_t shard);
  static void done(void* owner, muster_code code);

  LoadedStore plugin_;
  const muster_store_v1& table_;
  std::string folder_;
  muster_host host_;
  muster_node_v1 node_;
  muster_store_events events_{sizeof events_, this, &gained, &lost};
  void* self_ = nullptr;

  std::mutex mutex_;  // Guards the members below, and each commit's `done_called` and `code`.
  std::condition_variable changed_;
  bool destroyed_ = false;
  std::map<std::string, std::uint32_t> shard_counts_;
  std::map<ShardId, std::uint64_t> epochs_;
  std::deque<Commit> commits_;
};

}  // namespace muster::host::store_check
