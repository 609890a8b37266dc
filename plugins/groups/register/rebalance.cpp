#include "rebalance.hpp"

#include "assignment.hpp"

namespace muster::registration {
namespace {

// A registration waits for the slowest member's session timeout and then for the assignors. Its
// deadline only ends a wait that the host could not complete, such as an oversized assignment.
constexpr std::uint32_t assignor_allowance_ms = 300'000;

std::int32_t next_generation(const Header& header) {
  return header.generation % std::numeric_limits<std::int32_t>::max() + 1;
}

}  // namespace

Buffer refused_registration(std::string_view group, Error error) {
  return pack(0, RegisterResponse{.error = protocol::code(error), .group = std::string(group)});
}

Buffer accepted_registration(std::string_view group, std::int32_t generation, std::string_view id,
                             const Partitions& partitions) {
  RegisterResponse response{0, generation, std::string(group), std::string(id), {}};
  for (const auto& [topic, numbers] : partitions) {
    for (const std::int32_t number : numbers) response.partitions.push_back({topic, number});
  }
  return pack(0, response);
}

std::string GroupChange::timer_key(std::string_view prefix, std::string_view id) const {
  std::string key(prefix);
  sdk::append_key(key, {group_.id, id});
  return key;
}

void GroupChange::store(std::string_view id, const Consumer& consumer) {
  const Member* known = group_.find(id);
  if (known != nullptr && known->consumer == consumer) return;
  out_.record(key_of(KeyType::consumer, group_.id, id), value_of(consumer));
}

void GroupChange::note(std::string_view id, const Presence& presence) {
  out_.note(key_of(KeyType::presence, group_.id, id), value_of(presence));
}

void GroupChange::renew(std::string_view id, const Timing& timing) {
  out_.timer(timer_key(silence_timer, id), static_cast<std::uint32_t>(timing.dead_after_ms()));
}

void GroupChange::start_deadline(std::string_view id, const Timing& timing) {
  out_.timer(timer_key(deadline_timer, id), static_cast<std::uint32_t>(timing.session_timeout_ms));
}

void GroupChange::watch(std::string_view id, const Timing& timing) {
  renew(id, timing);
  if (group_.is_rebalancing()) start_deadline(id, timing);
}

void GroupChange::stop_timers(std::string_view id) {
  out_.cancel(timer_key(silence_timer, id));
  out_.cancel(timer_key(deadline_timer, id));
  excused_.insert(id);
}

void GroupChange::park(std::string_view id, const sdk::Request& request) {
  const Member* known = group_.find(id);
  if (known == nullptr) ++count_.members;
  if (known != nullptr && known->presence.waiting) {
    out_.complete(known->presence.token,
                  refused_registration(group_.id, Error::rebalance_in_progress));
  } else {
    ++count_.waiting;
  }
  stop_timers(id);
  note(id, {request.connection(), true, request.id()});
  const auto slowest_ms = static_cast<std::uint32_t>(context_.settings.max_session_timeout_ms);
  out_.park(request.id(), slowest_ms + assignor_allowance_ms);
}

void GroupChange::remove(std::string_view id, Error error) {
  const Presence& presence = group_.find(id)->presence;
  if (presence.waiting) {
    out_.complete(presence.token, refused_registration(group_.id, error));
    --count_.waiting;
  }
  --count_.members;
  stop_timers(id);
  out_.tombstone(key_of(KeyType::consumer, group_.id, id));
}

void GroupChange::turn_away(std::string_view id, Error error) {
  const Member& member = *group_.find(id);
  if (!member.consumer.admitted) return remove(id, error);
  out_.complete(member.presence.token, refused_registration(group_.id, error));
  --count_.waiting;
  note(id, {.connection = member.presence.connection});
  watch(id, member.consumer.timing);
}

void GroupChange::rebalance(std::string_view cause) {
  if (count_.members == 0) return finish({});
  if (!group_.is_rebalancing()) {
    Header header = group_.header;
    header.generation = next_generation(header);
    out_.record(key_of(KeyType::header, group_.id), value_of(header));
    for (const auto& [id, member] : group_.members) {
      if (!excused_.contains(id)) start_deadline(id, member.consumer.timing);
    }
    context_.host.info("rebalancing group=", group_.id, " generation=", header.generation,
                       " cause=", cause);
  }
  if (count_.waiting == count_.members) start_assignor(context_, group_, out_);
}

void GroupChange::finish(Header header) {
  const Header& before = group_.header;
  header.generation = group_.is_rebalancing() ? before.generation : next_generation(before);
  header.assigned_generation = header.generation;
  header.assigned_at_ms = context_.shard.now_ms();
  out_.record(key_of(KeyType::header, group_.id), value_of(header));
}

}  // namespace muster::registration
