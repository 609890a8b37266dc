// What a shard object of a group protocol gets: the host's view of its shard, the directory, tasks,
// replies. [shard] Good until the slot returns; ShardHost from shard_open to shard_close.
#pragma once

#include <muster/abi/group_protocol.h>

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include <muster/sdk/facet.hpp>
#include <muster/sdk/metadata.hpp>
#include <muster/sdk/partition_assignor.hpp>
#include <muster/sdk/record.hpp>
#include <muster/sdk/share_assignor.hpp>
#include <muster/sdk/task_assignor.hpp>
#include <muster/sdk/types.hpp>

namespace muster::sdk {

enum class Kind : std::int32_t { record = MUSTER_REPLAY_RECORD, note = MUSTER_REPLAY_NOTE };
enum class Digest : std::int32_t { durable = MUSTER_DIGEST_DURABLE, noted = MUSTER_DIGEST_NOTED };

class ShardHost {
 public:
  explicit ShardHost(const muster_shard* table) : table_(table) {}

  std::uint32_t shard() const { return table_->shard; }
  std::uint32_t shard_count() const { return table_->shard_count; }
  // Wall clock, constant during a slot.
  std::int64_t now_ms() const { return offered(table_, &muster_shard::now_ms)(table_->self); }
  // Constant during a slot.
  Metadata metadata() const {
    const auto* view = offered(table_, &muster_shard::metadata)(table_->self);
    if (view == nullptr) throw Failure(MUSTER_UNAVAILABLE, "no metadata yet");
    return Metadata{view};
  }

  std::optional<GroupOwner> find_group(std::string_view group) const {
    muster_group_owner owner{};
    owner.struct_size = sizeof owner;
    const auto find = offered(table_, &muster_shard::find_group);
    const muster_code code = find(table_->self, to_str(group), &owner);
    if (code == MUSTER_UNAVAILABLE) return std::nullopt;
    require_ok(code, "the group directory lookup failed");
    return GroupOwner{owner};
  }

  // visit(std::string_view group, const GroupOwner&) for every owned id of this shard, ascending.
  template <class Visit>
  void each_group(Visit&& visit) const {
    auto each = [&](muster_str group, const muster_group_owner* owner) {
      visit(to_view(group), GroupOwner{*owner});
    };
    detail::Bounced bounced{each};
    offered(table_, &muster_shard::each_group)(
        table_->self, &bounced, [](void* self, muster_str group, const muster_group_owner* owner) {
          (*static_cast<decltype(bounced)*>(self))(group, owner);
        });
    bounced.rethrow();
  }

  // False on a test host without assignors. The next three then return null or 0.
  bool describes_assignors() const { return table_->find_assignor != nullptr; }
  const muster_assignor_info* find_assignor(std::string_view kind, std::string_view group) const {
    const auto find = table_->find_assignor;
    return find == nullptr ? nullptr : find(table_->self, to_str(kind), to_str(group));
  }
  const muster_assignor_outcome* assignor_outcome() const {
    const auto outcome = table_->assignor_outcome;
    return outcome == nullptr ? nullptr : outcome(table_->self);
  }
  std::uint32_t reserve_reassignment() const {
    const auto reserve = table_->reserve_reassignment;
    return reserve == nullptr ? 0 : reserve(table_->self);
  }

  // The wall time at which the timer fires. Nothing if it is not set.
  std::optional<std::int64_t> timer_due_ms(std::string_view key) const {
    const auto remaining = table_->timer_remaining_ms;
    const std::int64_t ms = remaining == nullptr ? -1 : remaining(table_->self, to_str(key));
    if (ms < 0) return std::nullopt;
    return now_ms() + ms;
  }

  // The most bytes in one decision's records. It is 0 without a limit.
  std::uint64_t batch_limit() const {
    const auto limit = table_->batch_limit;
    return limit == nullptr ? 0 : limit(table_->self);
  }

 private:
  const muster_shard* table_;
};

// Given to replay only: the one place where ownership of a group id changes.
class Directory {
 public:
  explicit Directory(const muster_directory* table) : table_(table) {}

  // Throws if another plugin owns it.
  void own(std::string_view group) {
    require_ok(offered(table_, &muster_directory::own)(table_->self, to_str(group)),
               "another plugin owns this group id");
  }
  void disown(std::string_view group) {
    offered(table_, &muster_directory::disown)(table_->self, to_str(group));
  }

 private:
  const muster_directory* table_;
};

// One offloaded piece of work, as `offload` named it.
struct Task {
  std::string_view key;
  std::uint64_t epoch;
  std::string_view kind;
};

// Takes the input of an offload; its kind says which one must be called, once.
class InputSink {
 public:
  explicit InputSink(const muster_input_sink* table) : table_(table) {}

  void bytes(Bytes input) {
    offered(table_, &muster_input_sink::bytes)(table_->self, to_bytes(input));
  }
  void partitions(const muster_partition_assignor_view& view) {
    offered(table_, &muster_input_sink::partitions)(table_->self, &view);
  }
  void tasks(const muster_task_assignor_view& view) {
    offered(table_, &muster_input_sink::tasks)(table_->self, &view);
  }
  void shares(const muster_share_assignor_view& view) {
    offered(table_, &muster_input_sink::shares)(table_->self, &view);
  }
  void run_settings(const muster_run_settings& settings) {
    if (table_->run_settings != nullptr) table_->run_settings(table_->self, &settings);
  }

 private:
  const muster_input_sink* table_;
};

// A checked assignment: each subscribed partition once, to a subscriber.
struct PartitionAssignment {
  PartitionView input;                   // the view the assignor saw
  std::span<const std::uint32_t> owner;  // by partition: member index, or MUSTER_NONE
};

// A checked assignment of a share group: what muster/abi/share_assignor.h says of a result holds.
class ShareAssignment {
 public:
  explicit ShareAssignment(const muster_share_assignment* table)
      : table_(table), input_(table->input) {}

  const ShareView& input() const { return input_; }  // the view the assignor saw
  // The partitions of a member, ascending.
  std::span<const std::uint32_t> of(std::uint32_t member) const {
    return partitions_of(table_->members, member);
  }

 private:
  const muster_share_assignment* table_;
  ShareView input_;
};

// A checked assignment of tasks: what muster/abi/task_assignor.h says of a result holds.
class TaskAssignment {
 public:
  using Indexes = std::span<const std::uint32_t>;

  explicit TaskAssignment(const muster_task_assignment* table)
      : table_(table), input_(table->input) {}

  const TaskView& input() const { return input_; }  // the view the assignor saw
  // By task: member index, or MUSTER_NONE where nobody can run it.
  Indexes active_member() const { return {table_->active_member, input_.task_count()}; }
  // Of a member, ascending.
  Indexes active(std::uint32_t member) const { return part(table_->active, member); }
  Indexes standby(std::uint32_t member) const { return part(table_->standby, member); }
  Indexes warmup(std::uint32_t member) const { return part(table_->warmup, member); }
  std::int64_t elapsed_ms() const { return table_->elapsed_ms; }  // what the run took

 private:
  static Indexes part(const muster_member_tasks& of, std::uint32_t member) {
    return {of.tasks + of.first[member], of.first[member + 1] - of.first[member]};
  }

  const muster_task_assignment* table_;
  TaskView input_;
};

class TaskResult {
 public:
  TaskResult(muster_code outcome, muster_bytes result) : outcome_(outcome), result_(result) {}

  bool ok() const { return outcome_ == MUSTER_OK; }
  muster_code outcome() const { return outcome_; }
  Bytes bytes() const { return to_span(result_); }  // of "work/..."
  PartitionAssignment partitions() const {          // of a partition assignor
    const auto* raw = assignment(&muster_partition_assignment::owner);
    const PartitionView view{raw->input};
    return {view, {raw->owner, view.partition_count()}};
  }
  ShareAssignment shares() const {  // of a share group's assignor
    return ShareAssignment{assignment(&muster_share_assignment::members)};
  }
  TaskAssignment tasks() const {  // of a task assignor
    return TaskAssignment{assignment(&muster_task_assignment::elapsed_ms)};
  }

 private:
  // Of an assignor, up to this member of its table.
  template <class Table, class Last>
  const Table* assignment(Last Table::* last) const {
    const auto* raw = reinterpret_cast<const Table*>(result_.data);
    if (!ok() || raw == nullptr || !covers(*raw, last)) {
      throw Failure(MUSTER_INTERNAL, "the task has no assignment");
    }
    return raw;
  }

  muster_code outcome_;
  muster_bytes result_;
};

// What a call brought. Parts die with the slot unless retained.
class Reply {
 public:
  explicit Reply(const muster_reply* table) : table_(table) {}

  std::int16_t kafka_error() const { return table_->kafka_error; }
  Parts parts() const { return {table_->parts, table_->part_count}; }
  // `parts`, pieces of this reply (and of memory that outlives it), to go on to a client without
  // a copy. Hand the result to respond_shared or complete_shared: that releases it.
  SharedBytes retain(std::span<const muster_bytes> parts) const {
    const auto release = offered(table_, &muster_reply::release);
    return {parts, release, offered(table_, &muster_reply::retain)(table_->self)};
  }

 private:
  const muster_reply* table_;
};

class MirrorSink {
 public:
  explicit MirrorSink(const muster_mirror_sink* table) : table_(table) {}

  void record(std::string_view topic, std::string_view partition_key, Bytes key,
              std::optional<Bytes> value) {
    offered(table_, &muster_mirror_sink::record)(table_->self, to_str(topic), to_str(partition_key),
                                                 to_bytes(key), to_nullable_bytes(value));
  }

 private:
  const muster_mirror_sink* table_;
};

}  // namespace muster::sdk
