// The records that a decision collects before it is sure of them: a request that fails leaves no
// trace. What they are each protocol says in a class of its own. Owner: one decision. [shard]
#pragma once

#include <common/provenance.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/sdk/decision.hpp>
#include <muster/sdk/record.hpp>

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::groups {

// Gives each partition of `grouped` the epoch of its entry. Both are in the same order.
template <class Grouped>
std::vector<Grouped> with_epochs(std::vector<Grouped> grouped, const auto& entries) {
  auto next = entries.begin();
  for (Grouped& one : grouped) {
    for (auto& epoch : one.assignment_epochs.emplace(one.partitions.size()))
      epoch = (next++)->epoch;
  }
  return grouped;
}

class RecordBatch {
 public:
  struct Entry {
    protocol::Buffer key;
    std::optional<protocol::Buffer> value;  // nothing = tombstone
  };

  [[nodiscard]] const std::vector<Entry>& entries() const { return entries_; }
  void emit(sdk::Decision& decision) const {
    for (const Entry& entry : entries_) decision.record(entry.key, entry.value);
  }
  // Of a batch without tombstones.
  void emit(sdk::RecordSink& out) const {
    std::uint64_t sequence = 0;
    for (const Entry& entry : entries_) out.record(sequence++, entry.key, *entry.value);
  }

 protected:
  explicit RecordBatch(std::string_view group) : group_(group) {}
  ~RecordBatch() = default;

  template <class Key, class Value>
  void put(const Key& key, const Value& value) {
    entries_.push_back({protocol::encode_key(key), protocol::encode_value(value)});
  }
  template <class Key>
  void remove(const Key& key) {
    entries_.push_back({protocol::encode_key(key), std::nullopt});
  }
  void add(Entry entry) { entries_.push_back(std::move(entry)); }

  std::string_view group_;

 private:
  std::vector<Entry> entries_;
};

// The records that consumer, share and streams groups write alike. `Types` names their messages.
template <class Types>
class MemberRecords : public RecordBatch {
 public:
  explicit MemberRecords(std::string_view group) : RecordBatch(group) {}

  void target_metadata(std::int32_t epoch, std::int64_t timestamp_ms,
                       const std::optional<Provenance>& made_by = {}) {
    auto value = protocol::encode_value(typename Types::TargetMetadataValue{epoch, timestamp_ms});
    if (made_by) append_provenance(*made_by, value);
    add({protocol::encode_key(typename Types::TargetMetadataKey{group_}), std::move(value)});
  }
  // Writes the tombstones in Kafka's order.
  void remove_member(std::string_view member) {
    remove(typename Types::CurrentKey{group_, member});
    remove(typename Types::TargetKey{group_, member});
    remove(typename Types::MemberKey{group_, member});
  }
};

}  // namespace muster::groups
