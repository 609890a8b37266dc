// What one slot does to the delivery of one group's records: reads it as it is, emits what becomes
// of it. Nothing of that is seen before the slot has ended, but for what is kept here. [shard]
#pragma once

#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "fetching/delivery.hpp"
#include "fetching/delivery_context.hpp"
#include "state/state_writes.hpp"

namespace muster::share {

class DeliveryStep {
 public:
  DeliveryStep(const DeliveryContext& of, std::string_view id, sdk::Decision& into)
      : context(of),
        group_id(id),
        group(of.delivery.of(id)),
        decision(into),
        client_id(group.client_id),
        next_call_(of.delivery.next_call()),
        writes_(of.stored, group_id, {of.settings.updates_per_snapshot(), of.now_ms()}) {}

  const DeliveryContext& context;
  const std::string group_id;
  const GroupDelivery& group;  // as replayed
  sdk::Decision& decision;
  // Whose quota the dead letters of this step count against. Without a request, it is the client
  // that fetched last.
  std::string_view client_id;

  void note(const DeliveryChange& change);
  // What must survive. Emitted by finish.
  StateWrites& writes() { return writes_; }
  // The last thing that the slot does to the group.
  void finish();

  struct Request {
    std::int16_t api_key;
    std::int16_t version;
    protocol::Buffer body;
    std::string_view client_id;  // of the client that causes it
  };
  std::uint64_t new_token() { return next_call_++; }
  // In the host's name. Its partitions are read by nobody else until it is answered.
  std::uint64_t call(DeliveryCall call, const Request& request);

  // Another fetch may now get what it waits for. It is looked at once what this slot emits holds.
  void wake();
  // The same at that time, unless this slot asks for an earlier one.
  void wake_at(std::int64_t at_ms);
  // Only if there is another one.
  void wake_others_than(std::uint64_t token);

  // Records became available, or room for others, in this slot.
  void set_freed() { freed_ = true; }
  [[nodiscard]] bool has_freed() const { return freed_; }

  // The share partition as this slot leaves it, once see_own_changes was called: costs a copy of
  // each that changes. NULL: none is held here.
  void see_own_changes() { sees_own_changes_ = true; }
  [[nodiscard]] const SharePartition* partition(const TopicPartition& id) const;
  void change(const TopicPartition& id, const PartitionChanges& changes);

  // Whether this slot has decided already who reads it.
  [[nodiscard]] bool is_taken(const TopicPartition& id) const { return taken_.contains(id); }
  void take(const TopicPartition& id) { taken_.insert(id); }

  [[nodiscard]] const StoredState* stored(const TopicPartition& id) const {
    return context.stored.find(group_id, id);
  }
  // The partition must have stored state, since its counts are forgotten with that.
  [[nodiscard]] RecordCounts& counts(const TopicPartition& id) const {
    return context.delivery.counters().of(group_id, id);
  }

 private:
  std::uint64_t next_call_;
  StateWrites writes_;
  std::int64_t wake_at_ms_ = INT64_MAX;
  bool freed_ = false;
  bool sees_own_changes_ = false;
  std::map<TopicPartition, SharePartition> changed_;
  std::set<TopicPartition> taken_;
};

}  // namespace muster::share
