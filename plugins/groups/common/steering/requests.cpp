// The SteerGroup request.
#include <common/assignor_requests.hpp>
#include <common/group_lookup.hpp>
#include <common/parse.hpp>
#include <common/steering/steerer.hpp>

#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/steer_group_response.hpp>
#include <muster/sdk/reply_body.hpp>

#include <algorithm>
#include <set>
#include <utility>

namespace muster::groups {
namespace {

using protocol::Error;
using protocol::SteerAction;
using protocol::SteerGroupResponse;

constexpr std::size_t max_drains = 100;
constexpr std::size_t max_pattern_bytes = 1024;
constexpr std::int64_t longest_duration_ms = std::int64_t{366} * 24 * 3'600'000;
constexpr std::int16_t leave_version = 3;

template <class... Parts>
Refusal invalid(const Parts&... parts) {
  return {Error::invalid_request, sdk::text(parts...)};
}

// "orders:0,1 payments", or "all".
std::string selection_text(const SteerRequest& message) {
  std::string text;
  std::string_view topic;
  for (const SteerRequest::Partition& one : message.partitions) {
    const bool is_next = one.topic != std::exchange(topic, one.topic);
    if (is_next) text += sdk::text(text.empty() ? "" : " ", topic);
    if (one.index >= 0) text += sdk::text(is_next ? ':' : ',', one.index);
  }
  return text.empty() ? "all" : text;
}

std::vector<std::string_view> selected_topics(const SteerRequest& message) {
  std::vector<std::string_view> topics;
  for (const SteerRequest::Partition& one : message.partitions) {
    if (topics.empty() || topics.back() != one.topic) topics.push_back(one.topic);
  }
  return topics;
}

std::vector<Steering::PausedMember> first_members(const Steerable& group) {
  constexpr std::size_t most = 200;
  constexpr std::size_t most_name_bytes = 255;
  std::vector<Steering::PausedMember> members;
  for (const auto& [id, names, has_left] : group.steered_members()) {
    const std::string_view name = names.instance_id.empty() ? id : names.instance_id;
    if (has_left || std::max(name.size(), names.client_id.size()) > most_name_bytes) continue;
    members.push_back({name, names.client_id});
    if (members.size() == most) break;
  }
  return members;
}

bool may_describe_topics(const sdk::Host& host, const sdk::Request& request,
                         const Steering& steering) {
  return std::ranges::all_of(named_topics(steering), [&](std::string_view topic) {
    return host.allowed({request.principal(), request.client_host()}, sdk::Operation::describe,
                        sdk::Resource::topic, topic);
  });
}

}  // namespace

protocol::Buffer refuse_steer_request(const Refusal& refusal) {
  SteerGroupResponse response;
  response.error_code = code(refusal.error);
  if (refusal.message) response.error_message = *refusal.message;
  return encode_message(response, 0);
}

bool is_operator_request(const sdk::Request& request) {
  return request.api_key() == SteerRequest::api_key || is_assignor_request(request);
}

void route_operator_request(const sdk::Request& request, sdk::RouteSink& out) {
  if (is_assignor_request(request)) return route_assignor_request(request, out);
  out.key(parse<SteerRequest>(request).group_id);
}

protocol::Buffer refuse_operator_request(std::int16_t api_key, const Refusal& refusal) {
  return api_key == SteerRequest::api_key ? refuse_steer_request(refusal)
                                          : refuse_assignor_request(api_key, refusal);
}

std::optional<Refusal> check_steering_rights(const sdk::Host& host, const sdk::Request& request,
                                             const SteerRequest& message) {
  using sdk::Operation;
  const sdk::Principal who{request.principal(), request.client_host()};
  const auto may = [&](Operation operation) {
    return host.allowed(who, operation, sdk::Resource::group, message.group_id);
  };
  const auto action = static_cast<SteerAction>(message.action);
  // Moving offsets takes the rights of a commit, and noting that takes no more.
  const bool commits = action == SteerAction::reset || action == SteerAction::note_reset;
  const bool alters = action != SteerAction::describe && action != SteerAction::note_reset;
  if (!may(Operation::describe) || (commits && !may(Operation::read)) ||
      (alters && !may(Operation::alter_configs))) {
    return Refusal{Error::group_authorization_failed,
                   sdk::text("This needs the right ", alters ? "ALTER_CONFIGS" : "DESCRIBE",
                             commits ? " and READ" : "", " on the group.")};
  }
  std::optional<std::string_view> checked;
  for (const SteerRequest::Partition& one : message.partitions) {
    if (std::exchange(checked, one.topic) == one.topic) continue;
    if (!host.allowed(who, commits ? Operation::read : Operation::describe, sdk::Resource::topic,
                      one.topic)) {
      return Refusal{Error::topic_authorization_failed,
                     sdk::text("This needs the right ", commits ? "READ" : "DESCRIBE", " on topic ",
                               one.topic, ".")};
    }
  }
  return std::nullopt;
}

bool Steerer::decide(const sdk::Request& request, const SteerRequest& message, bool takes_over) {
  const auto action = static_cast<SteerAction>(message.action);
  by_ = keep(sdk::operator_of(request));
  forget_replaced_topics();
  const Steering before = next_;
  if (const auto refusal = apply(request, message)) {
    decision_.respond(refuse_steer_request(*refusal));
    return false;
  }
  if (action == SteerAction::resume || action == SteerAction::cancel_drain) {
    // The command has asked where these are to start.
    forget_unowned(
        [&](const Place& at) { return changes_reading(before, next_, at.first, at.second); });
  }
  const bool removes = action == SteerAction::remove_member;
  const bool changed = removes || next_ != before;
  if (message.dry_run || !changed) {
    decision_.respond(response(message, changed, takes_over && changed));
    return false;
  }
  if (removes && draft_ == nullptr) {
    remove_classic_member(request, message.member);
    return false;
  }
  switch (action) {
    case SteerAction::pause:
    case SteerAction::resume:
      record({.kind = action == SteerAction::pause ? "pause" : "resume",
              .by = by_,
              .subject = selection_text(message),
              .topics = selected_topics(message)});
      break;
    case SteerAction::drain:
      record({"drain",
              by_,
              message.member,
              {},
              message.duration_ms == 0 ? "" : sdk::text("for ", message.duration_ms / 1000, " s")});
      break;
    case SteerAction::cancel_drain: record({"drain-cancel", by_, message.member}); break;
    case SteerAction::note_reset: record_last_reset(); break;
    case SteerAction::remove_member:
      record({"remove-member", by_, message.member});
      draft_->note_removal(message.member, "an operator has removed it");
      draft_->remove_member(message.member);
      draft_->release_work_of(message.member, decision_);
      break;
    case SteerAction::reset:  // It is recorded when it ends.
      if (skip_kind(next_.resetting.front()) == protocol::SkipKind::skip &&
          draft_->skip_at_once(next_.resetting.front(), decision_))
        end_reset({});
      break;
    default: break;
  }
  if (action == SteerAction::pause || (action == SteerAction::drain && message.force)) {
    next_.unread = message.unread;
  }
  next_.was_classic = next_.was_classic || takes_over;
  if (!removes) store();
  decision_.respond(response(message, true, takes_over));
  return true;
}

std::optional<Refusal> Steerer::apply(const sdk::Request& request, const SteerRequest& message) {
  const auto action = static_cast<SteerAction>(message.action);
  if (!may_describe_topics(context_.host, request, stored_) ||
      (draft_ != nullptr &&
       !draft_->may_describe_topics({request.principal(), request.client_host()}))) {
    return Refusal{Error::topic_authorization_failed,
                   "This needs the right DESCRIBE on every topic of the group."};
  }
  if (message.duration_ms < 0 || message.duration_ms > longest_duration_ms) {
    return invalid("The duration must be between 0 and 366 days.");
  }
  switch (action) {
    case SteerAction::describe: return std::nullopt;
    case SteerAction::cancel_drain:
      std::erase_if(next_.drains, [&](const Steering::Drain& drain) {
        return message.member.empty() || drain.pattern == message.member;
      });
      return std::nullopt;
    case SteerAction::cancel_reset: return cancel_reset(message);
    case SteerAction::note_commit: note_commit(message); return std::nullopt;
    case SteerAction::note_deletion:
      for (const bool is_transactional : {false, true}) {
        memory_.memberless_commits.erase({std::string(id_), is_transactional});
      }
      if (!is_steered(next_)) next_ = {};
      return std::nullopt;
    case SteerAction::resume:
      if (auto refusal = check_partitions(message)) return refusal;
      if (has_pause(next_)) set_paused(message, false);
      return std::nullopt;
    case SteerAction::note_reset:
      if (has_reset(next_) || (draft_ != nullptr && draft_->member_count() != 0)) {
        return Refusal{Error::non_empty_group, "The group has members or a live reset."};
      }
      if (auto refusal = check_partitions(message)) return refusal;
      note_reset(message);
      return std::nullopt;
    default: break;
  }
  if (draft_ == nullptr) {
    if (request.owner().empty()) {
      return Refusal{Error::group_id_not_found, "The group has never had members."};
    }
    const auto listed = listed_here(context_.shard, id_);
    if (action == SteerAction::remove_member && listed && listed->type == "classic") return {};
    return invalid("The protocol '", request.owner(), "' cannot steer its groups.");
  }
  switch (action) {
    case SteerAction::pause:
      if (auto refusal = check_partitions(message)) return refusal;
      if (!has_pause(next_)) next_.paused_members = first_members(*draft_);
      set_paused(message, true);
      return std::nullopt;
    case SteerAction::drain: return add_drain(message);
    case SteerAction::reset:
      if (auto refusal = check_partitions(message)) return refusal;
      return begin_reset(message);
    case SteerAction::remove_member:
      if (std::ranges::binary_search(draft_->steered_members(), message.member, {},
                                     &SteeredMember::id)) {
        return std::nullopt;
      }
      return Refusal{Error::unknown_member_id,
                     sdk::text("The group has no member ", message.member, ".")};
    default: return invalid("This host does not know the action ", int{message.action}, ".");
  }
}

std::optional<Refusal> Steerer::check_partitions(const SteerRequest& message) const {
  std::set<std::string_view> read;
  if (draft_ != nullptr && !message.partitions.empty()) read = topics_of_all(*draft_);
  const auto action = static_cast<SteerAction>(message.action);
  const bool pauses = action == SteerAction::pause || action == SteerAction::resume;
  for (const SteerRequest::Partition& one : message.partitions) {
    const auto topic = context_.metadata().by_name(one.topic);
    // A pause can be ended even if its topic is deleted or has lost its readers.
    const bool ends_pause =
        action == SteerAction::resume &&
        std::ranges::binary_search(next_.topics, one.topic, {}, &Steering::PausedTopic::name);
    if (!topic && ends_pause) continue;
    if (!topic || one.index < (pauses ? -1 : 0) ||
        std::cmp_greater_equal(one.index, topic->partition_count())) {
      return Refusal{Error::unknown_topic_or_partition,
                     topic ? sdk::text("Topic ", one.topic, " has no partition ", one.index, ".")
                           : sdk::text("There is no topic ", one.topic, ".")};
    }
    if (pauses && !ends_pause && !read.empty() && !read.contains(one.topic)) {
      return invalid("No member subscribes to topic ", one.topic, ".");
    }
  }
  return std::nullopt;
}

void Steerer::set_paused(const SteerRequest& message, bool paused) {
  auto& topics = next_.topics;
  if (message.partitions.empty()) {
    next_.pauses_all = paused;
    topics.clear();
  }
  for (const SteerRequest::Partition& one : message.partitions) {
    auto topic = std::ranges::lower_bound(topics, one.topic, {}, &Steering::PausedTopic::name);
    if (topic == topics.end() || topic->name != one.topic) {
      topic = topics.insert(topic, {one.topic, next_.pauses_all, {}});
    }
    auto& exceptions = topic->exceptions;
    const auto known = context_.metadata().by_name(one.topic);
    const std::size_t count = known ? known->partition_count() : 0;
    const auto at = std::ranges::lower_bound(exceptions, one.index);
    const bool is_exception = at != exceptions.end() && *at == one.index;
    if (is_exception && topic->paused == paused) exceptions.erase(at);
    if (!is_exception && topic->paused != paused && one.index >= 0 &&
        std::cmp_less(one.index, count)) {
      exceptions.insert(at, one.index);
    }
    // Resuming every partition resumes the topic, so that no pause is left that shows nothing.
    if (one.index < 0 || (!paused && topic->paused && exceptions.size() == count)) {
      *topic = {one.topic, paused, {}};
    }
    if (topic->paused == next_.pauses_all && exceptions.empty()) topics.erase(topic);
  }
}

void Steerer::pause_for_policy(std::span<const NamedPartition> partitions) {
  constexpr std::size_t most_named = 100;
  SteerRequest pause;
  for (const NamedPartition& at : partitions) pause.partitions.push_back({at.topic, at.partition});
  if (!has_pause(next_)) next_.paused_members = first_members(*draft_);
  set_paused(pause, true);
  pause.partitions.resize(std::min(partitions.size(), most_named));
  const std::string named = selection_text(pause) + (partitions.size() > most_named ? " ..." : "");
  record({.kind = "pause", .by = "Muster", .subject = named, .topics = selected_topics(pause)});
  context_.host.warn("group ", id_, ": paused ", named, ", because records have arrived there ",
                     "without an owner and without a committed offset; run `muster group resume` ",
                     "with --assume-latest or --assume-earliest, as the members' ",
                     "auto.offset.reset is");
}

std::optional<Refusal> Steerer::add_drain(const SteerRequest& message) {
  if (message.member.empty() || message.member.size() > max_pattern_bytes) {
    return invalid("A pattern must have 1 to ", max_pattern_bytes, " bytes.");
  }
  std::erase_if(next_.drains, [&](const auto& drain) { return drain.pattern == message.member; });
  if (next_.drains.size() >= max_drains)
    return invalid("A group has at most ", max_drains, " drains.");
  Steering::Drain drain{message.member, {}, 0, message.force};
  const DrainPattern pattern(drain);
  for (const SteeredMember& member : draft_->steered_members()) {
    if (pattern.matches(member)) drain.member_ids.push_back(member.id);
  }
  if (drain.member_ids.empty()) {
    return Refusal{Error::unknown_member_id, sdk::text("No member matches '", drain.pattern, "'.")};
  }
  const std::vector<std::string_view> matched = drain.member_ids;
  if (message.duration_ms != 0) {
    drain.until_ms = context_.now_ms() + message.duration_ms;
    drain.member_ids.clear();
  }
  next_.drains.push_back(std::move(drain));
  for (const auto& [member, topics] : find_drained(next_, *draft_).spared) {
    if (!std::ranges::binary_search(matched, member)) continue;
    return Refusal{Error::policy_violation,
                   sdk::text("No other member would be left to read topic ", topics->front(),
                             ". Start one first, or force the drain.")};
  }
  return std::nullopt;
}

void Steerer::remove_classic_member(const sdk::Request& request, std::string_view member) {
  constexpr std::uint32_t longest_wait_ms = 10'000;
  protocol::LeaveGroupRequest leave;
  leave.group_id = id_;
  leave.members.emplace_back().member_id = member;
  call({.group = std::string(id_),
        .request = request.id(),
        .member = std::string(member),
        .by = std::string(by_)},
       {0, true, protocol::LeaveGroupRequest::api_key, leave_version,
        encode_message(leave, leave_version)});
  decision_.park(request.id(), longest_wait_ms);
}

void Steerer::on_removed(const SteeringMemory::Call& call, const sdk::Reply& reply) {
  const protocol::Buffer body = sdk::body_of(reply);
  const auto left = protocol::decode<protocol::LeaveGroupResponse>(body, leave_version);
  std::int16_t error = left ? left->error_code : code(Error::request_timed_out);
  if (error == 0 && !left->members.empty()) error = left->members.front().error_code;
  if (error == 0) record({"remove-member", call.by, call.member});
  decision_.complete(call.request, error == 0
                                       ? response({}, true, false)
                                       : refuse_steer_request({static_cast<Error>(error), {}}));
}

}  // namespace muster::groups
