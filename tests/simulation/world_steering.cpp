// An operator who pauses, drains and resets running groups, and what must hold afterwards.
#include "world.hpp"

#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/steer_group_response.hpp>
#include <muster/protocol/steering.hpp>

#include <algorithm>

namespace muster::simulation {
namespace {

using protocol::SteerAction;
using protocol::SteerGroupRequest;

constexpr std::int64_t steering_quiet_ms = 150'000;
constexpr std::int64_t settling_ms = 90'000;  // A slow member takes 40 s for each revocation.

SteerGroupRequest order(std::string_view group, SteerAction action) {
  SteerGroupRequest message;
  message.group_id = group;
  message.action = static_cast<std::int8_t>(action);
  return message;
}

SteerGroupRequest reset_order(std::string_view group, std::int32_t partitions, std::int64_t offset,
                              std::int64_t timeout_ms) {
  SteerGroupRequest message = order(group, SteerAction::reset);
  message.duration_ms = timeout_ms;
  for (std::int32_t i = 0; i < partitions; ++i)
    message.partitions.push_back({"apples", i, offset, offset});
  return message;
}

}  // namespace

// Each has a connection of its own, because a response may wait.
void World::steer(const SteerGroupRequest& message) {
  host_.trace.add(std::string(message.group_id) + " gets the order " +
                  std::to_string(message.action));
  network_.ask(network_.connect("operator"), message, 0, [this](host::Bytes body) {
    if (!protocol::decode<protocol::SteerGroupResponse>(body, 0))
      host_.trace.violated("a steering response is unreadable");
  });
}

std::optional<host::Buffer> World::steer_and_wait(const SteerGroupRequest& message) {
  const auto state = std::make_shared<std::optional<host::Buffer>>();
  network_.ask(observer_, message, 0, [state](host::Bytes body) {
    const auto answer = protocol::decode<protocol::SteerGroupResponse>(body, 0).value();
    if (answer.error_code == 0) state->emplace(answer.state.begin(), answer.state.end());
  });
  quiet(0);
  return *state;
}

void World::happen_to_steering() {
  if (members_.empty()) return;
  Member& someone = *members_[random_.below(members_.size())];
  if (!someone.is_gone() && someone.spec().instance && random_.chance(300))
    return restart_under_drain(someone);
  const std::string id = someone.known_as();
  if (random_.chance(100)) return steer(order(someone.spec().group, SteerAction::cancel_reset));
  SteerGroupRequest message =
      order(someone.spec().group, static_cast<SteerAction>(random_.between(1, 6)));
  switch (static_cast<SteerAction>(message.action)) {
    case SteerAction::pause:
    case SteerAction::resume:
      if (random_.chance(700))
        message.partitions.push_back({"apples", static_cast<std::int32_t>(random_.below(3)) - 1});
      break;
    case SteerAction::drain:
      message.member = random_.chance(200) ? std::string_view("*") : std::string_view(id);
      message.force = random_.chance(300);
      message.duration_ms = random_.chance(300) ? random_.between(1, 400'000) : 0;
      break;
    case SteerAction::remove_member:
      if (!someone.is_gone()) return;  // A live one would read on until it notices.
      message.member = id;
      break;
    case SteerAction::reset:
      message = reset_order(someone.spec().group, 1, ledger_.new_reset_offset(someone.spec().group),
                            random_.between(0, 20'000));
      break;
    default: break;
  }
  steer(message);
}

host::Buffer World::read_steering(const std::string& group) {
  host::Buffer none = encode_message(protocol::GroupSteering{}, 0);
  if (!has_steering_) return none;
  const auto bytes = steer_and_wait(order(group, SteerAction::describe));
  if (!bytes) {
    host_.trace.violated(group + " does not describe its steering");
  } else if (has_reset(protocol::decode<protocol::GroupSteering>(*bytes, 0).value())) {
    host_.trace.violated(group + " is still being reset");
  }
  return bytes.value_or(none);
}

// As a pre-stop hook does. A timed drain outlasts the restart, and any other ends with it.
void World::restart_under_drain(Member& member) {
  host_.trace.add(member.spec().id + " restarts under a drain");
  SteerGroupRequest message = order(member.spec().group, SteerAction::drain);
  message.member = member.spec().instance.value();
  message.force = random_.chance(200);
  message.duration_ms = random_.chance(300) ? random_.between(1, 400'000) : 0;
  steer(message);
  if (!is_chaos_) quiet(random_.between(0, 20'000));
  if (member.is_gone()) return;
  member.leave(true);
  come_back(member.spec());
}

// The end of a timed drain counts as an action, so no check is made soon after one.
void World::check_steered_groups() {
  for (bool is_near_an_end = true; is_near_an_end && !failed();) {
    const auto all_steering = [this] {
      return std::array{read_steering("g0"), read_steering("g1"), read_steering("g2")};
    };
    const auto before = all_steering();
    quiet(settling_ms);
    wait_for_warmups();
    is_near_an_end = all_steering() != before;
  }
  if (!failed()) check_converged();
}

// A later rebalance would hide what an action has left wrong, so each is checked by itself.
void World::check_and_end_steering() {
  check_steered_groups();
  for (const std::string group : {"g0", "g1", "g2"}) {
    const auto member = std::ranges::find_if(members_, [&](const auto& one) {
      return !one->is_gone() && one->spec().group == group && one->spec().instance;
    });
    if (member != members_.end()) restart_under_drain(**member);
  }
  check_steered_groups();
  for (const std::string group : {"g0", "g1", "g2"}) {
    steer_and_wait(order(group, SteerAction::resume));
    steer_and_wait(order(group, SteerAction::cancel_drain));
  }
  check_steered_groups();
}

// Faults, late commits and a cancellation leave either all the new offsets or none, as the
// coordinator reports.
void World::check_live_reset() {
  const auto apples = topics_.all().find("apples");
  if (apples == topics_.all().end() || failed()) return;
  const std::string group = some_group();
  const auto partitions = static_cast<std::int32_t>(apples->second.partitions);
  const std::int64_t offset = ledger_.new_reset_offset(group);
  for (const auto& member : members_) {
    if (member->is_gone() || member->spec().group != group) continue;
    member->commit();
    if (random_.chance(200)) member->stall(random_.between(500, 20'000));
  }
  steer(reset_order(group, partitions, offset, 10'000));
  host_.start_chaos();
  const std::int64_t cancels_at = random_.chance(400) ? random_.between(0, 150) : -1;
  for (int i = 0; i < 300 && !failed(); ++i) {
    if (i == cancels_at) steer(order(group, SteerAction::cancel_reset));
    if (random_.chance(15)) host_.inject_fault();
    step();
  }
  calm_down();
  quiet(steering_quiet_ms);
  const host::Buffer bytes = read_steering(group);
  const auto state = protocol::decode<protocol::GroupSteering>(bytes, 0).value();
  const bool is_done = !state.last_reset.empty() && state.last_reset.front().new_offset == offset;

  protocol::OffsetFetchRequest fetch;
  fetch.groups.push_back({.group_id = group, .topics = std::nullopt});
  network_.ask(observer_, fetch, 9, [=, this](host::Bytes body) {
    const auto answer = protocol::decode<protocol::OffsetFetchResponse>(body, 9).value();
    std::int32_t moved = 0;
    for (const auto& topic : answer.groups.at(0).topics) {
      for (const auto& one : topic.partitions) moved += one.committed_offset == offset ? 1 : 0;
    }
    if (moved == (is_done ? partitions : 0)) return;
    host_.trace.violated(group + " has " + std::to_string(moved) +
                         " new offsets after a reset that " + (is_done ? "succeeded" : "failed"));
  });
  quiet(0);
}

}  // namespace muster::simulation
