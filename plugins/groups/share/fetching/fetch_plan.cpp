#include "fetching/fetch_plan.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "fetching/fetch_end.hpp"
#include "fetching/leader_changes.hpp"
#include "fetching/read_call.hpp"
#include "fetching/reset_policy.hpp"
#include "fetching/start_offset.hpp"
#include "list_index.hpp"
#include "ordering/ordered_delivery.hpp"

namespace muster::share {
namespace {

using protocol::Error;

// After which the host has answered any call.
constexpr std::uint32_t longest_call_ms = 60'000;

// For an ordered group it only loads the partitions.
class Planner {
 public:
  Planner(DeliveryStep& step, std::uint64_t token, const WaitingFetch& fetch, bool is_ordered)
      : step_(step), token_(token), fetch_(fetch), is_ordered_(is_ordered) {}

  // True: a call is under way for it.
  bool plan() {
    ListIndex failed(fetch_.failed, &PartitionResult::id);
    for (const TopicPartition& id : fetch_.partitions) {
      if (!failed.contains(id) && !step_.is_taken(id)) look_at(id);
    }
    if (!failed_.empty()) step_.note(FetchFailed{token_, std::move(failed_)});
    if (!unknown_starts_.empty()) ask_for_starts();
    if (!reads_.empty()) read();
    return has_call_ || !reads_.empty();
  }

 private:
  void look_at(const TopicPartition& id) {
    if (step_.context.is_withheld(step_.group_id, fetch_.session, id)) return;
    const Leader* leader = step_.group.find_leader(id);
    if (leader == nullptr) return make_leader(id);
    if (!leader->partition) return;  // where it begins is being asked
    if (is_ordered_ || leader->order) return;
    const PartitionRead* own = leader->read_by == 0 ? nullptr : own_read(*leader, id);
    if (leader->read_by != 0 && own == nullptr) return;
    const std::int64_t offset = leader->partition->next_fetch_offset();
    if (own != nullptr && own->offset == offset) {
      has_call_ = true;
      return;
    }
    if (!has_room(step_, id, *leader->partition)) return;
    reads_.push_back({id, offset});
    record_bytes_ = std::max(record_bytes_, leader->record_bytes);
  }

  void make_leader(const TopicPartition& id) {
    const StoredState* stored = step_.stored(id);
    if (stored == nullptr) {
      // Not initialised, or not any more.
      const auto topic = step_.context.metadata().by_id(sdk::Uuid{id.topic_id.bytes});
      failed_.push_back({id, topic ? Error::unknown_server_error : Error::unknown_topic_id});
      return;
    }
    if (stored->start_offset < 0) {
      unknown_starts_.push_back(id);
      return;
    }
    // As it will be once the note holds.
    const auto partition = load_partition(*stored, stored->start_offset);
    if (!partition) {
      failed_.push_back({id, Error::unknown_server_error});
      return;
    }
    lead(step_, id, stored->start_offset, step_.context.monotonic_ms());
    step_.take(id);
    if (is_ordered_) return step_.wake();
    if (has_room(step_, id, *partition)) reads_.push_back({id, partition->next_fetch_offset()});
  }

  // What a call of this very fetch reads there; NULL: another's does.
  [[nodiscard]] const PartitionRead* own_read(const Leader& leader, const TopicPartition& id) {
    const auto call = step_.group.calls.find(leader.read_by);
    if (call == step_.group.calls.end() || call->second.kind != CallKind::records ||
        call->second.fetch != token_) {
      return nullptr;
    }
    if (indexed_call_ != call->first) call_reads_.emplace(call->second.reads, &PartitionRead::id);
    indexed_call_ = call->first;
    const auto read = call_reads_->find(id);
    return read == call->second.reads.end() ? nullptr : &*read;
  }

  void ask_for_starts() {
    DeliveryCall call{CallKind::start_offset, 0, {}};
    for (const TopicPartition& id : unknown_starts_) call.reads.push_back({id, 0});
    const auto policy = step_.context.settings.auto_offset_reset(step_.group_id);
    const std::int64_t timestamp = reset_timestamp(policy, step_.context.now_ms());
    step_.call(std::move(call),
               {protocol::ListOffsetsRequest::api_key, list_offsets_version,
                list_offsets_body(unknown_starts_, timestamp, step_.context.metadata()),
                fetch_.client_id});
  }

  void read() {
    const std::int64_t left = fetch_.limits.deadline_ms - step_.context.monotonic_ms();
    ReadLimits limits;
    limits.max_wait_ms =
        static_cast<std::int32_t>(std::clamp<std::int64_t>(left, 0, longest_read_ms));
    limits.min_bytes = fetch_.limits.min_bytes;
    limits.max_bytes = fetch_.limits.max_bytes;
    limits.useful_bytes = useful_bytes(fetch_.limits, record_bytes_);
    limits.read_committed = step_.context.settings.is_read_committed(step_.group_id);
    const protocol::Buffer body = fetch_body(reads_, limits);
    step_.call({CallKind::records, token_, reads_},
               {protocol::FetchRequest::api_key, fetch_version, body, fetch_.client_id});
  }

  DeliveryStep& step_;
  const std::uint64_t token_;
  const WaitingFetch& fetch_;
  const bool is_ordered_;
  bool has_call_ = false;
  std::optional<std::uint64_t> indexed_call_;
  std::optional<ListIndex<const std::vector<PartitionRead>, TopicPartition PartitionRead::*>>
      call_reads_;
  std::vector<PartitionRead> reads_;
  std::int32_t record_bytes_ = 0;  // the most of those that are read
  std::vector<TopicPartition> unknown_starts_;
  std::vector<PartitionResult> failed_;
};

}  // namespace

void start_fetch(DeliveryStep& step, std::uint64_t token, const WaitingFetch& fetch) {
  step.note(FetchWaits{token, fetch});
  const bool is_ordered = step.context.settings.is_ordered(step.group_id);
  const bool is_read = Planner(step, token, fetch, is_ordered).plan();
  const std::int64_t left = fetch.limits.deadline_ms - step.context.monotonic_ms();
  // A call brings an answer in any case, when the time is up at the latest.
  step.decision.park(token,
                     is_read ? 0 : static_cast<std::uint32_t>(std::max<std::int64_t>(left, 1)));
  if (is_ordered || step.has_freed()) step.wake();
}

namespace {

void resume_fetches(DeliveryStep& step) {
  const bool is_ordered = step.context.settings.is_ordered(step.group_id);
  for (const auto& [token, fetch] : step.group.waiting) {
    if (!fetch.is_refused) Planner(step, token, fetch, is_ordered).plan();
  }
  if (is_ordered) deliver_in_order(step);
  if (!step.group.awaited.empty() && !(is_ordered && awaits_members(step.context, step.group_id))) {
    step.note(MembersAwaited{});
  }
}

}  // namespace

void on_delivery_timer(const DeliveryContext& context, const DeliveryTimer& timer,
                       sdk::Decision& decision) {
  DeliveryStep step(context, timer.group, decision);
  if (timer.locks_of) {
    expire_locks(step, *timer.locks_of);
  } else {
    resume_fetches(step);
  }
  step.finish();
}

void expire_fetch(const DeliveryContext& context, std::uint64_t token, sdk::Decision& decision) {
  const std::string* group_id = context.delivery.group_of_fetch(token);
  if (group_id == nullptr) return;
  DeliveryStep step(context, *group_id, decision);
  const WaitingFetch& fetch = step.group.waiting.at(token);
  if (fetch.is_refused) {
    return end_with_error(step, token, fetch, Error::share_session_limit_reached);
  }
  // What it reads now is answered when its own wait is over, with what there is by then.
  if (step.group.reads_for(token)) return decision.park(token, longest_call_ms);
  count_ended(step, fetch, nullptr);
  end_empty(step, token, fetch);
}

}  // namespace muster::share
