// A live reset. Each phase is stored before its effects start, and each can be repeated:
//
//   revoking  The partitions are withheld. Once nobody holds them, the old offsets are read.
//             Until then the reset can fail, and has changed nothing.
//   writing   The new offsets are committed, for as long as that takes.
//   undoing   One was refused for good or the reset was cancelled, so the old ones are committed.
#include <common/steering/steerer.hpp>

#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/sdk/reply_body.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace muster::groups {
namespace {

using protocol::Error;
using protocol::ResetPhase;
using ResetPartition = Steering::ResetPartition;

constexpr std::int16_t offsets_version = 8;
constexpr std::int64_t reset_retry_ms = 100;
// Java's default max.poll.interval.ms, within which a member finishes what it has polled.
constexpr std::int64_t commit_fence_ms = 300'000;

std::vector<ResetPartition> partitions_of(const SteerRequest& message) {
  std::vector<ResetPartition> out;
  out.reserve(message.partitions.size());
  for (const auto& one : message.partitions) {
    out.push_back({one.topic, one.index, one.min, one.max, one.old, one.min});
    out.back().skip = one.skip;
    out.back().skip_from = one.skip_from;
  }
  std::ranges::sort(out, {}, protocol::place_of);
  out.erase(std::ranges::unique(out, {}, protocol::place_of).begin(), out.end());
  return out;
}

std::int64_t new_offset_of(const ResetPartition& of, std::int64_t shift) {
  std::int64_t sum = 0;
  if (__builtin_add_overflow(of.old_offset, shift, &sum)) sum = shift < 0 ? INT64_MIN : INT64_MAX;
  // The group may have passed the end that the sender saw, and a shift never moves it back to
  // there.
  const std::int64_t most = shift == 0 ? of.max : std::max(of.max, of.old_offset);
  return std::max(of.min, std::min(sum, most));
}

// Asks for a topic's obstacle once and not for each partition, since that can walk a topology.
class ResetObstacles {
 public:
  explicit ResetObstacles(const Steerable& group) : group_(group) {}

  const std::string& of(std::string_view topic, bool rewinds) {
    const auto [known, is_new] = known_.try_emplace({topic, rewinds});
    if (is_new) known->second = group_.reset_obstacle(topic, rewinds);
    return known->second;
  }

 private:
  const Steerable& group_;
  std::map<std::pair<std::string_view, bool>, std::string> known_;
};

protocol::Buffer fetch_body(std::string_view group, const Steering& steering) {
  protocol::OffsetFetchRequest request;
  request.require_stable = true;
  auto& asked = request.groups.emplace_back();
  asked.group_id = group;
  auto& topics = asked.topics.emplace();
  for (const ResetPartition& one : steering.resetting) {
    if (topics.empty() || topics.back().name != one.topic) topics.emplace_back().name = one.topic;
    topics.back().partition_indexes.push_back(one.index);
  }
  return encode_message(request, offsets_version);
}

protocol::Buffer commit_body(std::string_view group, const Steering& steering) {
  const std::string member = member_of_reset(steering);
  protocol::OffsetCommitRequest request;
  request.group_id = group;
  request.member_id = member;
  auto& topics = request.topics;
  for (const ResetPartition& one : steering.resetting) {
    if (topics.empty() || topics.back().name != one.topic) topics.emplace_back().name = one.topic;
    auto& partition = topics.back().partitions.emplace_back();
    partition.partition_index = one.index;
    partition.committed_offset =
        reset_phase(steering) == ResetPhase::writing ? one.new_offset : one.old_offset;
  }
  return encode_message(request, offsets_version);
}

}  // namespace

std::optional<Refusal> Steerer::begin_reset(const SteerRequest& message) {
  if (has_reset(next_)) {
    return Refusal{Error::invalid_request,
                   "Another live reset of the group is in progress; wait for it or cancel it."};
  }
  if (message.partitions.empty()) return Refusal{Error::invalid_request, "No partition is named."};
  next_.resetting = partitions_of(message);
  ResetObstacles obstacles(*draft_);
  for (ResetPartition& one : next_.resetting) {
    if (one.min < -1 || one.min > one.max) {
      return Refusal{Error::invalid_request, "An offset is out of range."};
    }
    std::string obstacle =
        obstacles.of(one.topic, new_offset_of(one, message.shift) < one.old_offset);
    if (is_skip(one)) obstacle = draft_->choose_skip(one);
    if (!obstacle.empty()) return Refusal{Error::policy_violation, std::move(obstacle)};
  }
  next_.reset_id = std::max(context_.now_ms(), next_.reset_id + 1);
  next_.reset_phase = static_cast<std::int8_t>(ResetPhase::revoking);
  next_.reset_deadline_ms = context_.now_ms() + message.duration_ms;
  next_.reset_shift = message.shift;
  next_.reset_by = by_;
  next_.reset_failure = {};
  return std::nullopt;
}

std::optional<Refusal> Steerer::cancel_reset(const SteerRequest& message) {
  if (!has_reset(next_) || (message.reset_id != 0 && message.reset_id != next_.reset_id)) {
    return Refusal{Error::invalid_request,
                   "No live reset is in progress; one that has ended can be undone."};
  }
  abandon_reset(sdk::text("the reset was cancelled by ", by_));
  return std::nullopt;
}

void Steerer::abandon_reset(std::string why) {
  if (next_.reset_failure.empty()) next_.reset_failure = keep(std::move(why));
  if (reset_phase(next_) == ResetPhase::writing) {
    next_.reset_phase = static_cast<std::int8_t>(ResetPhase::undoing);
  }
}

void Steerer::note_reset(const SteerRequest& message) {
  next_.last_reset_id = next_.reset_id = std::max(context_.now_ms(), next_.reset_id + 1);
  next_.reset_by = by_;
  next_.reset_failure = {};
  next_.fenced_until_ms = 0;
  next_.last_reset = partitions_of(message);
}

std::optional<SteeredMember> Steerer::find_holder() const {
  for (const SteeredMember& member : draft_->steered_members()) {
    if (member.has_left) continue;
    for (const NamedPartition& at : draft_->held_by(member.id)) {
      if (is_listed(next_.resetting, at.topic, at.partition)) return member;
    }
  }
  return std::nullopt;
}

void Steerer::advance_reset() {
  const ResetPhase phase = reset_phase(next_);
  if (phase == ResetPhase::revoking && !next_.reset_failure.empty()) {
    return end_reset(std::string(next_.reset_failure));
  }
  if (std::ranges::any_of(memory_.calls, [&](const auto& entry) {
        const SteeringMemory::Call& one = entry.second;
        return one.group == id_ && one.reset_id == next_.reset_id;
      })) {
    return;
  }
  const SteeringMemory::Call what{std::string(id_), next_.reset_id, phase};
  if (phase != ResetPhase::revoking) {
    return call(what, {0, true, protocol::OffsetCommitRequest::api_key, offsets_version,
                       commit_body(id_, next_)});
  }
  if (const auto holder = find_holder()) {
    // A share consumer's locks end without a change of the group.
    if (context_.now_ms() < next_.reset_deadline_ms) {
      return wake_at(context_.now_ms() + reset_retry_ms);
    }
    return end_reset(sdk::text("member ", holder->id, " (client ", holder->names.client_id, " at ",
                               holder->names.host, ") did not give up its partitions in time"));
  }
  for (ResetPartition& one : next_.resetting) {
    const auto offset = draft_->own_offset({one.topic, one.index});
    if (!offset) {
      return call(what, {0, true, protocol::OffsetFetchRequest::api_key, offsets_version,
                         fetch_body(id_, next_)});
    }
    one.old_offset = *offset;
  }
  if (!choose_offsets()) return;
  draft_->write_own_offsets(next_.resetting, decision_);
  end_reset({});
}

bool Steerer::choose_offsets() {
  ResetObstacles obstacles(*draft_);
  for (ResetPartition& one : next_.resetting) {
    one.new_offset = new_offset_of(one, next_.reset_shift);
    std::string obstacle = obstacles.of(one.topic, one.new_offset < one.old_offset);
    if (is_skip(one)) obstacle = draft_->choose_skip(one);
    if (!context_.metadata().by_name(one.topic)) {
      obstacle = sdk::text("topic ", one.topic, " was deleted");
    }
    if (obstacle.empty()) continue;
    end_reset(std::move(obstacle));
    return false;
  }
  return true;
}

void Steerer::on_fetched(const sdk::Reply& reply) {
  if (!next_.reset_failure.empty()) return advance_reset();
  const protocol::Buffer body = sdk::body_of(reply);
  const auto response = protocol::decode<protocol::OffsetFetchResponse>(body, offsets_version);
  std::int16_t error = code(Error::request_timed_out);
  std::map<std::pair<std::string_view, std::int32_t>, std::int64_t> offsets;
  if (response && response->groups.size() == 1) {
    error = response->groups.front().error_code;
    for (const auto& topic : response->groups.front().topics) {
      for (const auto& partition : topic.partitions) {
        if (error == 0) error = partition.error_code;
        offsets[{topic.name, partition.partition_index}] = partition.committed_offset;
      }
    }
  }
  const auto failure = static_cast<Error>(error);
  if (is_passing(failure) && context_.now_ms() < next_.reset_deadline_ms) {
    return wake_at(context_.now_ms() + reset_retry_ms);
  }
  if (error != 0) {
    return end_reset(failure == Error::unstable_offset_commit
                         ? "a transaction with offsets of these partitions did not end in time"
                         : sdk::text("cannot read the offsets: ", protocol::name(failure)));
  }
  for (ResetPartition& one : next_.resetting) {
    one.old_offset = offsets.try_emplace(place_of(one), -1).first->second;
  }
  if (choose_offsets()) next_.reset_phase = static_cast<std::int8_t>(ResetPhase::writing);
}

void Steerer::on_committed(const sdk::Reply& reply) {
  const protocol::Buffer body = sdk::body_of(reply);
  const auto response = protocol::decode<protocol::OffsetCommitResponse>(body, offsets_version);
  if (!response) return wake_at(context_.now_ms() + reset_retry_ms);
  std::string failure;
  for (const auto& topic : response->topics) {
    for (const auto& partition : topic.partitions) {
      const auto error = static_cast<Error>(partition.error_code);
      if (is_passing(error)) return wake_at(context_.now_ms() + reset_retry_ms);
      if (error == Error::none) continue;
      failure = sdk::text("cannot commit the offset of ", topic.name, '-',
                          partition.partition_index, ": ", protocol::name(error));
    }
  }
  if (reset_phase(next_) == ResetPhase::undoing) return end_reset(std::string(next_.reset_failure));
  if (failure.empty()) return end_reset({});
  abandon_reset(std::move(failure));
}

void Steerer::end_reset(std::string failure) {
  next_.reset_phase = static_cast<std::int8_t>(ResetPhase::none);
  next_.reset_failure = keep(std::move(failure));
  std::vector<ResetPartition> partitions = std::exchange(next_.resetting, {});
  if (!next_.reset_failure.empty()) {
    const bool skips = std::ranges::any_of(partitions, protocol::is_skip);
    return record({skips ? "skip-failed" : "reset-failed", next_.reset_by, next_.reset_failure});
  }
  forget_unowned([&](const Place& at) { return is_listed(partitions, at.first, at.second); });
  next_.last_reset = std::move(partitions);
  next_.last_reset_id = next_.reset_id;
  next_.fenced_until_ms = context_.now_ms() + commit_fence_ms;
  record_last_reset();
}

void Steerer::record_last_reset() {
  constexpr std::size_t most_listed = 8;
  std::string places;
  std::string from;
  std::string to;
  std::vector<std::string_view> topics;
  const auto& all = next_.last_reset;
  if (!all.empty() && is_skip(all.front())) return record_skip(all.front());
  for (const ResetPartition& one : std::span(all).first(std::min(all.size(), most_listed))) {
    const std::string_view gap = places.empty() ? "" : " ";
    places += sdk::text(gap, one.topic, '-', one.index);
    from += sdk::text(gap, one.old_offset);
    to += sdk::text(gap, one.new_offset);
    if (topics.empty() || topics.back() != one.topic) topics.emplace_back(one.topic);
  }
  if (all.size() > most_listed) places += sdk::text(" and ", all.size() - most_listed, " more");
  record({"reset", next_.reset_by, places, from, to, topics});
}

}  // namespace muster::groups
