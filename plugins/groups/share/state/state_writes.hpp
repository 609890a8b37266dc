// What one decision makes of a group's stored share partitions. It sees its own writes, so one
// request may name a partition twice. Nothing leaves before emit. Owner: one slot. [shard]
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/sdk/decision.hpp>
#include <muster/sdk/metadata.hpp>

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "state/stored_states.hpp"

namespace muster::share {

// The stored state of a share partition counts as large beyond this.
inline constexpr std::size_t many_runs = 1000;

struct WriteRules {
  std::int32_t updates_per_snapshot;  // 0: every write is a snapshot
  std::int64_t now_ms;
};

struct StateUpdate {
  std::int64_t start_offset = uninitialized_start_offset;  // -1: as it was
  std::int32_t delivery_complete_count = uninitialized_complete_count;
  std::span<const StateBatch> batches;
};

class StateWrites {
 public:
  StateWrites(const StoredStates& states, std::string_view group, WriteRules rules)
      : states_(states), group_(group), rules_(rules) {}

  // The share coordinator's requests, each with Kafka's checks in Kafka's order. An error writes
  // nothing. [errors: INVALID_REQUEST, FENCED_STATE_EPOCH, FENCED_LEADER_EPOCH,
  // UNKNOWN_TOPIC_OR_PARTITION]
  struct Initialization {
    std::int32_t state_epoch;
    std::int64_t start_offset;
  };
  protocol::Error initialize(const TopicPartition& at, const Initialization& with,
                             const sdk::Metadata& metadata);
  // The state before it; good until replay. A leader epoch that is new is written down.
  std::expected<const StoredState*, protocol::Error> read(const TopicPartition& at,
                                                          std::int32_t leader_epoch,
                                                          const sdk::Metadata& metadata);
  struct Epochs {
    std::int32_t state_epoch;
    std::int32_t leader_epoch;
  };
  protocol::Error write(const TopicPartition& at, const Epochs& epochs, const StateUpdate& update,
                        const sdk::Metadata& metadata);
  // NULL: not initialized, which is no error.
  std::expected<const StateHeader*, protocol::Error> summary(const TopicPartition& at,
                                                             const sdk::Metadata& metadata) const;
  protocol::Error remove(const TopicPartition& at, const sdk::Metadata& metadata);

  // Without checks, for the group itself and the leader in this shard. The partition must be
  // initialized (update); removing what is not there is nothing.
  void initialize(const TopicPartition& at, const Initialization& with);
  void update(const TopicPartition& at, const StateUpdate& update);
  void remove(const TopicPartition& at);
  void remove_all();  // of the group

  // As it will be; NULL: not initialized. Good until the next write.
  [[nodiscard]] const StateHeader* header(const TopicPartition& at) const;

  [[nodiscard]] bool empty() const { return records_.empty(); }
  void emit(sdk::Decision& decision) const;

 private:
  // A partition that this decision has written.
  struct Touched {
    TopicPartition at;
    std::optional<StateHeader> header;  // nothing: deleted
    const StoredState* base;            // the batches it adds to; NULL: none
    std::vector<StateBatch> batches;
  };
  // Where in bytes_.
  struct Record {
    std::size_t key_start;
    std::size_t key_end;
    std::optional<std::size_t> value_end;  // nothing: a tombstone
  };

  Touched& touch(const TopicPartition& at);
  [[nodiscard]] bool is_snapshot_due(const Touched& partition) const;
  void update(Touched& partition, const StateUpdate& update);
  void write_snapshot(Touched& partition);
  void write_update(Touched& partition, const StateUpdate& update);
  void remove(Touched& partition);
  void delete_updates(const Touched& partition);
  void end_record(std::size_t start, std::optional<std::size_t> value_start);

  const StoredStates& states_;
  std::string_view group_;
  WriteRules rules_;
  std::map<TopicPartition, Touched> touched_;
  protocol::Buffer bytes_;  // keys and values, one after the other
  std::vector<Record> records_;
};

}  // namespace muster::share
