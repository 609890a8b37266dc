// The rounds of one group. keeper.hpp has the overview. [shard]
#include "upstream/keeper.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/sdk/text.hpp>
#include <upstream/share_offsets.hpp>

#include <algorithm>
#include <cassert>
#include <ranges>
#include <set>
#include <utility>

#include "draft.hpp"
#include "fetching/delivery_keys.hpp"
#include "state/alter_offsets.hpp"
#include "state/delete_offsets.hpp"

namespace muster::share {
namespace keeper {
namespace {

using protocol::Error;
using Goal = CopyWaiter::Goal;
using CopyState = OffsetCopy::State;

constexpr std::int64_t tick_ms = 1000;
constexpr std::int64_t shortest_pause_ms = 100;
// A running group's progress is written this often. Each write costs the upstream one record for
// each partition that has advanced.
constexpr std::int64_t progress_ms = 5000;
constexpr std::int64_t idle_retry_ms = 60'000;
// A copy that somebody has deleted returns within this time, and a substitute's does not expire.
constexpr std::int64_t refresh_ms = 600'000;
// A failure that may pass is no problem until then. For example, a new group's placeholder has the
// id on the upstream until its initial delay has ended.
constexpr std::int64_t patience_ms = 10'000;
constexpr std::int64_t taken_id_retry_ms = 250;
// Kafka reports the start offset -1, and no error, if its share coordinator is unavailable. But it
// first retries for at least 12 s.
constexpr std::int64_t suspect_read_ms = 8000;

constexpr std::string_view taken_id_problem =
    "Another type of group has this id on the upstream, so the share group cannot continue there "
    "until that one is deleted.";

template <class Response>
protocol::Buffer refusal_as(Error error, std::string_view why) {
  return encode_message(Response{.error_code = code(error), .error_message = why}, 0);
}

class Keeper {
 public:
  Keeper(const Context& context, std::string_view id, sdk::Decision& decision)
      : context_(context),
        id_(id),
        decision_(decision),
        group_(context.state.find(id)),
        rounds_(context.state.copying().groups[std::string(id)]) {
    if (group_ != nullptr && group_->state_partitions()) record_ = *group_->state_partitions();
    for (const auto& [at, stored] : context.state.stored().of(id)) {
      if (is_in_metadata(at)) own_[at] = stored.start_offset < 0 ? -1 : first_unsettled(stored);
    }
  }

  void on_timer();
  void on_reply(const sdk::Reply& reply);

 private:
  [[nodiscard]] bool is_in_metadata(const TopicPartition& at) const {
    const auto topic = metadata_.by_id(sdk::Uuid{at.topic_id.bytes});
    return topic && std::cmp_less(at.partition, topic->partition_count());
  }
  [[nodiscard]] std::int64_t own(const TopicPartition& at) const {
    const auto found = own_.find(at);
    return found == own_.end() ? -1 : found->second;
  }
  [[nodiscard]] bool has_members() const { return group_ != nullptr && !group_->members().empty(); }
  // A member's last acknowledgements may follow its leave.
  [[nodiscard]] bool is_active() const {
    return has_members() || !context_.state.delivery().of(id_).sessions.empty();
  }
  [[nodiscard]] bool serves(Goal goal) const {
    return std::ranges::any_of(std::views::values(rounds_.waiters), [&](const CopyWaiter& one) {
      return one.is_in_round && one.goal == goal;
    });
  }
  [[nodiscard]] bool is_id_taken() const {
    return rounds_.id_taken_ms && now_ms_ >= *rounds_.id_taken_ms + patience_ms;
  }
  [[nodiscard]] std::int64_t pause_ms() const;

  void call(CopyCall next);
  void on_read(const CopyCall& made, CopyReply reply);
  void reconcile(const StartOffsets& read);
  void adopt(const StartOffsets& offsets);
  void write();
  void on_written(const CopyCall& made, const CopyReply& reply);
  void on_offsets_deleted(const CopyCall& made, const CopyReply& reply);
  void on_erasing(const CopyCall& made, const CopyReply& reply);
  void yield_to_members();

  void succeed();
  void fail(const CopyCall& made, Error error, const TopicPartition* at = nullptr);
  void set_problem(std::string problem, bool is_lasting);
  void end_round(std::int64_t review_ms = 0);
  void refuse(std::uint64_t request, const CopyWaiter& waiter, Error error, std::string_view why);
  void store(bool even_if_unchanged);

  const Context& context_;
  std::string_view id_;
  sdk::Decision& decision_;
  const Group* group_;  // null before a move brings the group here
  CopyRounds& rounds_;
  sdk::Metadata metadata_ = context_.metadata();
  std::int64_t now_ms_ = context_.monotonic_ms();
  // Both are as this decision leaves them.
  StatePartitions record_;
  StartOffsets own_;
  std::map<TopicPartition, OffsetCopy>& copies_ = record_.copies.partitions;
};

// The time between the end of the last round and the next.
std::int64_t Keeper::pause_ms() const {
  if (rounds_.failures > 0) {
    if (rounds_.id_taken_ms && !is_id_taken()) return taken_id_retry_ms;
    const bool is_awaited = is_active() || !rounds_.waiters.empty();
    return std::min(shortest_pause_ms << std::min(rounds_.failures, 10),
                    is_awaited ? progress_ms : idle_retry_ms);
  }
  const bool may_leave_substitute = record_.copies.is_in_substitute && rounds_.has_share_groups;
  if (may_leave_substitute && rounds_.id_taken_ms && !is_id_taken()) return tick_ms;
  std::int64_t pause = may_leave_substitute ? idle_retry_ms : refresh_ms;
  for (const auto& [at, offset] : own_) {
    const auto copy = copies_.find(at);
    if (copy == copies_.end() || copy->second.is_urgent(offset)) return shortest_pause_ms;
    if (!copy->second.is_outdated(offset, has_members())) continue;
    pause = has_members() ? progress_ms : shortest_pause_ms;
  }
  return pause;
}

void Keeper::on_timer() {
  std::erase_if(rounds_.waiters, [&](const auto& one) {
    if (now_ms_ < one.second.deadline_ms) return false;
    refuse(one.first, one.second, Error::request_timed_out,
           rounds_.problem.empty() ? "The upstream does not respond." : rounds_.problem);
    return true;
  });
  if (group_ == nullptr && rounds_.waiters.empty() && !rounds_.call) {
    context_.state.copying().groups.erase(std::string(id_));
    return;
  }
  const bool is_due = rounds_.is_wanted || !rounds_.ended_ms;
  std::int64_t wait_ms = is_due ? 0 : rounds_.ended_ms.value_or(0) + pause_ms() - now_ms_;
  if (rounds_.call && now_ms_ >= rounds_.called_ms + patience_ms && !rounds_.is_lasting) {
    set_problem("The upstream is slow to read or store the group's start offsets.", true);
  }
  if (!rounds_.call && wait_ms <= 0) {
    rounds_.is_wanted = false;
    for (auto& [request, waiter] : rounds_.waiters) waiter.is_in_round = true;
    call({serves(Goal::erase) ? CopyStep::find_group : CopyStep::read});
  }
  if (rounds_.call) wait_ms = tick_ms;
  if (is_active() || !rounds_.waiters.empty()) wait_ms = std::min(wait_ms, tick_ms);
  decision_.timer(sdk::text(copy_timer, id_), static_cast<std::uint32_t>(wait_ms));
}

void Keeper::call(CopyCall next) {
  assert(!rounds_.call);
  CopyMemory& memory = context_.state.copying();
  for (const auto& [at, offset] : next.offsets) {
    if (next.step == CopyStep::write) copies_.at(at).sent = offset;
  }
  // A call that changes the upstream waits for this write, which a deposed owner cannot commit.
  store(next.step != CopyStep::read && next.step != CopyStep::find_group);
  rounds_.token = memory.next_token++;
  rounds_.called_ms = now_ms_;
  memory.calls.emplace(rounds_.token, id_);
  send_copy_call(id_, next, rounds_.token, metadata_, decision_);
  rounds_.call = std::move(next);
}

void Keeper::on_reply(const sdk::Reply& reply) {
  const CopyCall made = std::exchange(rounds_.call, std::nullopt).value();
  // The request that was to create the group has timed out, or another type has taken the id.
  if (group_ == nullptr && (!serves(Goal::move) || context_.shard.find_group(id_))) {
    return fail(made, Error::group_id_not_found);
  }
  CopyReply result = read_copy_reply(made, reply, metadata_);
  switch (made.step) {
    case CopyStep::read: return on_read(made, std::move(result));
    case CopyStep::write: return on_written(made, result);
    case CopyStep::delete_offsets: return on_offsets_deleted(made, result);
    case CopyStep::find_group:
    case CopyStep::delete_group: return on_erasing(made, result);
  }
}

void Keeper::on_read(const CopyCall& made, CopyReply reply) {
  if (!made.is_for_substitute && reply.error == Error::unsupported_version) {
    rounds_.has_share_groups = false;
    return call({CopyStep::read, true});
  }
  if (reply.error != Error::none && reply.error != Error::group_id_not_found) {
    return fail(made, reply.error);
  }
  if (!made.is_for_substitute) {
    rounds_.has_share_groups = true;
    if (!reply.offsets.empty() || !reply.failed.empty()) {
      rounds_.id_taken_ms.reset();
    } else if (record_.copies.is_in_substitute || is_id_taken()) {
      return call({CopyStep::read, true});
    }
    for (const auto& [at, offset] : reply.offsets) {
      if (offset >= 0 || now_ms_ < rounds_.called_ms + suspect_read_ms) continue;
      reply.failed[at] = Error::coordinator_not_available;
    }
  }
  record_.copies.move_to(made.is_for_substitute);
  rounds_.unreadable = std::move(reply.failed);
  reconcile(reply.offsets);
  if (!rounds_.is_wanted) {
    rounds_.is_read = true;
    rounds_.arrival_ms.reset();
  }
  decision_.timer(wake_key(id_), 0);
  // Steering may choose the start of a partition without an owner only after this read.
  if (std::ranges::any_of(own_, [](const auto& one) { return one.second < 0; })) {
    decision_.timer(to_text(TimerKey{Timer::steer, id_, {}}), 0);
  }

  StartOffsets deleted;
  for (const auto& [at, copy] : copies_) {
    if (copy.state == CopyState::deleted && is_in_metadata(at)) deleted[at] = copy.known;
  }
  if (deleted.empty()) return write();
  call({CopyStep::delete_offsets, made.is_for_substitute, std::move(deleted)});
}

void Keeper::reconcile(const StartOffsets& read) {
  std::set<protocol::Uuid> deleted_topics;
  std::erase_if(copies_, [&](const auto& one) {
    if (one.second.state != CopyState::deleted) return false;
    const bool is_left = read.contains(one.first) || rounds_.unreadable.contains(one.first);
    if (is_left) deleted_topics.insert(one.first.topic_id);
    return !is_left;
  });
  StartOffsets all = read;
  for (const auto& [at, offset] : own_) all.try_emplace(at, no_copy);

  // A late write of the shard's last owner must not take a running group back.
  const bool may_rewind = !has_members() || rounds_.arrival_ms.has_value();
  StartOffsets adopted;
  for (const auto& [at, offset] : all) {
    const bool is_new = !own_.contains(at);
    if (!is_in_metadata(at) || rounds_.unreadable.contains(at) ||
        (is_new && deleted_topics.contains(at.topic_id))) {
      continue;
    }
    if (is_new) copies_[at] = {CopyState::first};
    OffsetCopy& copy =
        copies_.try_emplace(at, own(at) < 0 ? CopyState::first : CopyState::inherited)
            .first->second;
    if (copy.reconcile(own(at), offset, may_rewind) || is_new) adopted[at] = offset;
  }
  // As on Kafka, a partition that was added to a topic which the group reads starts at 0.
  for (const auto& [at, offset] : all) {
    if (offset == no_copy && own(at) < 0 && copies_.contains(at) &&
        copies_.at(at).state == CopyState::first &&
        !entries_of_topic(adopted, at.topic_id).empty()) {
      adopted[at] = 0;
    }
  }
  adopt(adopted);
}

void Keeper::adopt(const StartOffsets& offsets) {
  if (offsets.empty()) return;
  const std::int32_t epoch = (group_ != nullptr ? *group_ : context_.state.not_yet()).epoch;
  StateWrites writes = context_.stored().writes(id_);
  std::map<groups::TopicId, StatePartitions::Topic> topics;
  for (const auto& [at, offset] : offsets) {
    writes.initialize(at, {epoch, offset});
    own_[at] = offset;
    StatePartitions::Topic& topic = topics[groups::TopicId::of(at.topic_id)];
    topic.name = metadata_.by_id(sdk::Uuid{at.topic_id.bytes}).value().name();
    topic.partitions.push_back(at.partition);
  }
  writes.emit(decision_);
  record_.start(topics);
  record_.finish(topics);
  context_.host.info("group ", id_,
                     ": continuing from the upstream's start offsets partitions=", offsets.size());
}

void Keeper::write() {
  // A substitute's offsets expire unless they are written, and the share group needs them all.
  const bool wants_all = record_.copies.is_in_substitute;
  const bool runs_here = has_members() || serves(Goal::move);
  StartOffsets offsets;
  bool is_needed = false;
  for (const auto& [at, offset] : own_) {
    if (rounds_.unreadable.contains(at)) continue;
    const OffsetCopy& copy = copies_.at(at);
    const bool is_due = copy.is_outdated(offset, runs_here) || (wants_all && offset >= 0);
    is_needed = is_needed || is_due;
    // Kafka would take a partition that it lacks for a new one, and start it at 0.
    if (is_due || wants_all || copy.known == no_copy) offsets[at] = offset;
  }
  if (!is_needed) return succeed();
  call({CopyStep::write, !rounds_.has_share_groups, std::move(offsets)});
}

void Keeper::on_written(const CopyCall& made, const CopyReply& reply) {
  if (!made.is_for_substitute && reply.error == Error::group_id_not_found) {
    if (!rounds_.id_taken_ms) rounds_.id_taken_ms = now_ms_;
    if (!record_.copies.is_in_substitute) return fail(made, reply.error);
    StartOffsets offsets = made.offsets;
    std::erase_if(offsets, [&](const auto& one) {
      return !is_in_metadata(one.first) || !copies_.contains(one.first);
    });
    return call({CopyStep::write, true, std::move(offsets)});
  }
  if (reply.error == Error::non_empty_group) yield_to_members();
  if (reply.error != Error::none) return fail(made, reply.error);
  if (!made.is_for_substitute) rounds_.id_taken_ms.reset();
  if (reply.failed.size() < made.offsets.size()) record_.copies.move_to(made.is_for_substitute);
  for (const auto& [at, offset] : made.offsets) {
    const auto copy = copies_.find(at);
    if (copy != copies_.end() && !reply.failed.contains(at)) copy->second.confirm(own(at), offset);
  }
  decision_.timer(wake_key(id_), 0);
  if (reply.failed.empty()) return succeed();
  fail(made, reply.failed.begin()->second, &reply.failed.begin()->first);
}

void Keeper::on_offsets_deleted(const CopyCall& made, const CopyReply& reply) {
  if (reply.error == Error::non_empty_group) yield_to_members();
  if (reply.error != Error::none && reply.error != Error::group_id_not_found) {
    return fail(made, reply.error);
  }
  for (const auto& [at, error] : reply.failed) {
    if (error != Error::unknown_topic_or_partition) return fail(made, error, &at);
  }
  std::erase_if(copies_, [&](const auto& one) {
    return one.second.state == CopyState::deleted && made.offsets.contains(one.first);
  });
  call({CopyStep::read});
}

// The operator is told that the change has failed, so it must not take effect when they stop.
void Keeper::yield_to_members() {
  std::erase_if(copies_, [](const auto& one) { return one.second.state == CopyState::deleted; });
  for (auto& [at, copy] : copies_) {
    if (copy.state == CopyState::reset) copy = {CopyState::first};
    copy.sent = no_copy;
  }
}

// Another type of group is not this one, and a group with members is no longer Muster's.
void Keeper::on_erasing(const CopyCall& made, const CopyReply& reply) {
  const Error error = reply.error;
  if (error != Error::none && error != Error::group_id_not_found &&
      error != Error::unsupported_version && error != Error::non_empty_group) {
    return fail(made, error);
  }
  if (serves(Goal::erase)) {
    if (made.step == CopyStep::find_group && error == Error::none && !reply.has_members) {
      return call({CopyStep::delete_group});
    }
    if (!made.is_for_substitute && record_.copies.is_in_substitute) {
      return call({CopyStep::delete_group, true});
    }
  }
  std::erase_if(rounds_.waiters, [&](const auto& one) {
    if (one.second.goal != Goal::erase || !one.second.is_in_round) return false;
    decision_.complete(one.first, one.second.response);
    return true;
  });
  // The group is deleted next. If it stays after all, it needs its copy again.
  rounds_.is_wanted = true;
  end_round(patience_ms);
}

void Keeper::succeed() {
  if (!rounds_.unreadable.empty()) {
    const auto& [at, error] = *rounds_.unreadable.begin();
    return fail({CopyStep::read, record_.copies.is_in_substitute}, error, &at);
  }
  rounds_.failures = 0;
  const bool is_in_substitute = record_.copies.is_in_substitute;
  if (is_in_substitute && is_id_taken() && rounds_.has_share_groups) {
    set_problem(std::string(taken_id_problem), true);
  } else {
    if (rounds_.is_lasting)
      context_.host.info("group ", id_, ": the upstream has its start offsets");
    rounds_.problem.clear();
    rounds_.is_lasting = false;
  }
  std::erase_if(rounds_.waiters, [&](const auto& one) {
    const auto& [request, waiter] = one;
    if (!waiter.is_in_round) return false;
    if (waiter.goal == Goal::move && is_in_substitute) {
      refuse(request, waiter, Error::invalid_request,
             rounds_.has_share_groups ? taken_id_problem : "The upstream has no share groups.");
    } else {
      decision_.complete(request, waiter.response);
    }
    return true;
  });
  end_round();
}

void Keeper::fail(const CopyCall& made, Error error, const TopicPartition* at) {
  const bool reads = made.step == CopyStep::read || made.step == CopyStep::find_group;
  const bool writes = made.step == CopyStep::write;
  std::string cause = sdk::text("it responds with ", name(error));
  if (error == Error::group_authorization_failed) {
    cause =
        sdk::text("Muster's service principal lacks ",
                  reads    ? "DESCRIBE"
                  : writes ? "READ"
                           : "DELETE",
                  " on the group '",
                  made.is_for_substitute ? upstream::substitute_group(id_) : std::string(id_), "'");
  } else if (error == Error::topic_authorization_failed && at != nullptr) {
    const auto topic = metadata_.by_id(sdk::Uuid{at->topic_id.bytes});
    cause = sdk::text("Muster's service principal lacks READ on the topic '",
                      topic ? std::string(topic->name()) : at->topic_id.to_string(), "'");
  } else if (error == Error::non_empty_group) {
    cause = "the group has members there";
  } else if (error == Error::group_id_not_found) {
    cause = "another type of group has this id there";
  } else if (retriable(error) && !made.is_for_substitute) {
    cause += "; see whether its topic __share_group_state exists and is available";
  }
  if (rounds_.failures++ == 0) rounds_.failing_ms = now_ms_;
  // A placeholder that has the id is about to leave.
  const bool is_transient = retriable(error) || error == Error::group_id_not_found;
  set_problem(sdk::text("The group's start offsets cannot be ",
                        reads    ? "read from"
                        : writes ? "stored on"
                                 : "deleted on",
                        " the upstream: ", cause, "."),
              !is_transient || now_ms_ >= rounds_.failing_ms + patience_ms);
  if (rounds_.arrival_ms && !rounds_.is_wanted) rounds_.arrival_ms = now_ms_;
  std::erase_if(rounds_.waiters, [&](const auto& one) {
    if (is_transient || !one.second.is_in_round) return false;
    // The client's own rights were checked before.
    refuse(one.first, one.second,
           error == Error::non_empty_group ? error : Error::unknown_server_error, rounds_.problem);
    return true;
  });
  end_round();
}

void Keeper::set_problem(std::string problem, bool is_lasting) {
  if (is_lasting && (!rounds_.is_lasting || problem != rounds_.problem)) {
    context_.host.warn("group ", id_, ": ", problem);
  }
  rounds_.problem = std::move(problem);
  rounds_.is_lasting = rounds_.is_lasting || is_lasting;
}

void Keeper::end_round(std::int64_t review_ms) {
  rounds_.ended_ms = now_ms_;
  store(false);
  decision_.timer(sdk::text(copy_timer, id_), static_cast<std::uint32_t>(review_ms));
}

void Keeper::refuse(std::uint64_t request, const CopyWaiter& waiter, Error error,
                    std::string_view why) {
  const bool is_pending = waiter.goal == Goal::change && error != Error::non_empty_group;
  const std::string text =
      sdk::text(why, is_pending ? " Muster has made the change, and keeps trying to copy it." : "");
  decision_.complete(request, waiter.api_key == AlterOffsetsRequest::api_key
                                  ? refusal_as<AlterOffsetsResponse>(error, text)
                                  : refusal_as<DeleteOffsetsResponse>(error, text));
}

void Keeper::store(bool even_if_unchanged) {
  if (group_ == nullptr && record_.initialized.empty()) return;
  const Group& group = group_ != nullptr ? *group_ : context_.state.not_yet();
  if (!even_if_unchanged && record_ == group.state_partitions().value_or(StatePartitions{})) return;
  Draft draft(context_, id_, group);
  draft.records.state_partitions(record_);
  draft.emit(decision_);
}

}  // namespace
}  // namespace keeper

void on_copy_timer(const Context& context, std::string_view group, sdk::Decision& decision) {
  keeper::Keeper(context, group, decision).on_timer();
}

void on_copy_reply(const Context& context, std::uint64_t token, const sdk::Reply& reply,
                   sdk::Decision& decision) {
  CopyMemory& memory = context.state.copying();
  const auto call = memory.calls.extract(token);
  const auto rounds = call ? memory.groups.find(call.mapped()) : memory.groups.end();
  // The group may have been deleted.
  if (rounds == memory.groups.end() || rounds->second.token != token) return;
  keeper::Keeper(context, call.mapped(), decision).on_reply(reply);
}

}  // namespace muster::share
