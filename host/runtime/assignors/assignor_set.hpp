// The assignors in force, and the state that all shards share in running them. Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/assignors/assignor.hpp"
#include "runtime/assignors/assignor_memory.hpp"
#include "runtime/assignors/loads.hpp"

namespace muster::host {

// The MUSTER_ASSIGNOR_... flags of the assignor's table.
std::uint32_t assignor_flags(const Assignor& assignor);
// The callback of an assignor table of any interface, or null.
muster_validate_options assignor_validator(const void* table);
// Returns null if the assignor has no options.
std::shared_ptr<const PinnedOptions> options_for(const Assignor& assignor, std::string_view group);
// [worker] Makes a call into the assignor's `callback` with `options` pinned, which may be null.
muster_code call_pinned(const Assignor& assignor, const PinnedOptions* options,
                        const char* callback, const muster_error_sink* error,
                        const std::function<muster_code()>& call);
// [worker] Has the assignor validate these options, if it can. The error is one sentence, which
// calls the assignor `title`.
std::expected<void, std::string> run_validator(const Assignor& assignor, std::string_view title,
                                               std::string_view group,
                                               const PinnedOptions* proposed);

// A muster_assignor_info that owns its strings, so that it keeps no retired assignor alive.
class AssignorInfo {
 public:
  AssignorInfo(const Assignor& assignor, const PinnedOptions* options);
  AssignorInfo(const AssignorInfo&) = delete;
  AssignorInfo& operator=(const AssignorInfo&) = delete;

  const muster_assignor_info* table() const { return &table_; }

 private:
  std::string name_;
  std::string version_;
  std::string options_;
  std::string plugin_;
  muster_assignor_info table_;
};

// The two parts of an offload's kind, "INTERFACE NAME".
struct AssignorKind {
  explicit AssignorKind(std::string_view kind);

  std::string_view interface_id;
  std::string_view name;
};

class AssignorSet {
 public:
  // Runs in flight finish with the assignor that they started with.
  void replace(std::vector<std::shared_ptr<const Assignor>> assignors);
  // Adds an assignor without options. The caller keeps `self` alive.
  void add(std::string interface_id, std::string name, const void* table, void* self);
  // `name` is PLUGIN/EXPORT or EXPORT. Returns null if there is no such assignor.
  std::shared_ptr<const Assignor> find(std::string_view interface_id, std::string_view name) const;

  // A rate of 0, the initial value, means no limit.
  void set_reassignments_per_second(double rate);
  // As muster_shard::reserve_reassignment.
  std::uint32_t reserve_reassignment(std::int64_t monotonic_ms);
  // How many have been reserved since the start.
  std::uint64_t reassignments() const;

  // Remembers whether the last run timed out. `key` is a hash of the assignor and its options.
  void set_suspect(std::string_view group, std::size_t key, bool is_suspect);
  bool is_suspect(std::string_view group, std::size_t key) const;
  void forget_suspects(std::string_view group);

  ProduceRates& produce_rates() { return produce_rates_; }
  const std::shared_ptr<MemoryPool>& memory_pool() const { return memory_pool_; }

 private:
  ProduceRates produce_rates_;
  const std::shared_ptr<MemoryPool> memory_pool_ = std::make_shared<MemoryPool>();
  mutable std::mutex mutex_;  // Guards the members below.
  std::vector<std::shared_ptr<const Assignor>> assignors_;
  std::set<std::pair<std::size_t, std::size_t>> suspects_;  // a group's hash, and a key
  double reassignment_gap_ms_ = 0;
  double next_reassignment_ms_ = 0;
  std::uint64_t reassignments_ = 0;
};

}  // namespace muster::host
