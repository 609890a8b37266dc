// What the rest of the plugin tells the keeper of the upstream's copies, and asks of it. [shard]
#include "upstream/keeper.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>
#include <utility>

#include "fetching/delivery_context.hpp"

namespace muster::share {
namespace {

// A group that Muster has runs on after this, if the upstream is slow to respond.
constexpr std::int64_t arrival_patience_ms = 5000;
// Half of the clients' default request timeout.
constexpr std::uint32_t copy_wait_ms = 15'000;

void want_round(const State& state, std::string_view group, sdk::Decision& decision) {
  state.copying().groups[std::string(group)].is_wanted = true;
  review_copy(state, group, decision);
}

bool partition_awaits_copy(const State& state, std::string_view id, const TopicPartition& at) {
  const Group* const group = state.find(id);
  const StoredState* const stored = state.stored().find(id, at);
  if (group == nullptr || !group->state_partitions() || stored == nullptr) return false;
  const auto& copies = group->state_partitions()->copies.partitions;
  const auto copy = copies.find(at);
  if (stored->start_offset >= 0) {
    return copy != copies.end() && copy->second.state != OffsetCopy::State::kept &&
           copy->second.is_unsafe(first_unsettled(*stored));
  }
  const auto rounds = state.copying().groups.find(id);
  return copy == copies.end() || rounds == state.copying().groups.end() ||
         !rounds->second.is_read || rounds->second.unreadable.contains(at);
}

}  // namespace

bool DeliveryContext::awaits_copy(std::string_view group, const TopicPartition& id) const {
  const CopyMemory& memory = state.copying();
  if (!memory.upstream.keeps_offsets()) return false;
  const auto rounds = memory.groups.find(group);
  if (rounds != memory.groups.end() && rounds->second.arrival_ms &&
      monotonic_ms() < rounds->second.arrival_ms) {
    return true;
  }
  return partition_awaits_copy(state, group, id);
}

void review_copy(const State& state, std::string_view group, sdk::Decision& decision) {
  if (state.copying().upstream.keeps_offsets()) decision.timer(sdk::text(copy_timer, group), 0);
}

void expect_arrival(const Context& context, std::string_view group, sdk::Decision& decision) {
  if (!context.state.copying().upstream.keeps_offsets()) return;
  CopyRounds& rounds = context.state.copying().groups[std::string(group)];
  rounds.is_read = false;
  rounds.arrival_ms = context.monotonic_ms() + arrival_patience_ms;
  want_round(context.state, group, decision);
}

void mark_copies(const Context& context, std::string_view group,
                 const StatePartitions::Topics& topics, OffsetCopy::State what,
                 StatePartitions& record, sdk::Decision& decision) {
  if (!context.state.copying().upstream.keeps_offsets()) {
    record.copies = {};  // They would be wrong if the state returned to a gateway.
    return;
  }
  for (const auto& [id, topic] : topics) {
    for (const std::int32_t partition : topic.partitions) {
      record.copies.partitions[{id.as<protocol::Uuid>(), partition}].state = what;
    }
  }
  if (what == OffsetCopy::State::first) return review_copy(context.state, group, decision);
  want_round(context.state, group, decision);
}

void respond_after_copy(const Context& context, const sdk::Request& request, CopyWaiter::Goal goal,
                        protocol::Buffer response, sdk::Decision& decision) {
  CopyMemory& memory = context.state.copying();
  if (!memory.upstream.keeps_offsets()) return decision.respond_owned(std::move(response));
  memory.groups[std::string(request.key())].waiters.insert_or_assign(
      request.id(), CopyWaiter{goal, request.api_key(), std::move(response),
                               context.monotonic_ms() + copy_wait_ms});
  // The keeper ends the wait earlier, with the reason.
  decision.park(request.id(), 2 * copy_wait_ms);
  want_round(context.state, request.key(), decision);
}

std::string copy_problem(const Context& context, std::string_view group) {
  const CopyMemory& memory = context.state.copying();
  const auto found = memory.groups.find(group);
  if (found == memory.groups.end()) return {};
  const CopyRounds& rounds = found->second;
  if (!rounds.is_lasting) return {};
  const auto waiting = std::ranges::count_if(
      context.state.stored().of(group),
      [&](const auto& one) { return partition_awaits_copy(context.state, group, one.first); });
  if (waiting == 0) return rounds.problem;
  return sdk::text(rounds.problem, " Until that ends, ", waiting,
                   waiting == 1 ? " partition delivers" : " partitions deliver", " nothing.");
}

}  // namespace muster::share
