#include "author/simulation/clients.hpp"

#include <algorithm>
#include <cmath>

namespace muster::host::simulation {
namespace {

// Whether a timer with this interval expires at the tick of `now_ms`.
bool expires(const Client& client, std::int64_t interval_ms, std::int64_t now_ms) {
  return (now_ms + client.member.phase_ms.value_or(0)) % interval_ms < tick_ms;
}

bool commits_now(const Client& client, std::int64_t now_ms) {
  return expires(client, client.member.commit_interval_ms.value_or(1), now_ms);
}

}  // namespace

Clients::Clients(const offline::Group& group, const Traffic& traffic, std::int64_t heartbeat_ms,
                 OnMove on_move)
    : traffic_(traffic),
      heartbeat_ms_(heartbeat_ms),
      on_move_(std::move(on_move)),
      units_(traffic.size()) {
  for (std::uint32_t unit = 0; unit < traffic.size(); ++unit) {
    const offline::Topic& topic = *traffic[unit].topic;
    const std::uint32_t number = traffic[unit].number;
    UnitState& state = units_[unit];
    state.position = state.resume_offset = traffic[unit].first_offset;
    state.has_commit = !topic.committed_offsets.empty() && topic.committed_offsets[number] >= 0;
    state.is_paused = std::ranges::binary_search(topic.paused, static_cast<std::int32_t>(number));
  }
  for (const offline::Member& member : group.members) {
    const auto index = static_cast<std::uint32_t>(all_.size());
    join(member);
    Client& client = all_.back();
    const std::array given{&member.holds.assigned, &member.holds.standby, &member.holds.warmup};
    for (std::size_t role = 0; role < given.size(); ++role) {
      for (const auto& [name, numbers] : *given.at(role)) {
        for (const std::int32_t number : numbers) {
          const std::uint32_t unit = traffic.unit_of(name, number);
          UnitState& state = units_[unit];
          // An export may show a task that is moving at two members.
          if (role == active_role && state.owner != MUSTER_NONE) continue;
          if (role == active_role) state.owner = state.last_owner = state.target = index;
          client.held.at(role).push_back(unit);
          if (role != warmup_role) states_[{client.process, unit}] = 0;
        }
      }
    }
    client.target = client.held;
    keep_states(client, 0);
  }
}

bool Clients::is_reconciled() const {
  return std::ranges::all_of(present_, [&](const auto& entry) {
    return all_[entry.second].held == all_[entry.second].target;
  });
}

std::optional<std::int64_t> Clients::missing_ms(std::uint32_t index, std::uint32_t task,
                                                std::int64_t now_ms) const {
  const auto found = states_.find({all_[index].process, task});
  if (found == states_.end()) return std::nullopt;
  return std::max<std::int64_t>(found->second - now_ms, 0);
}

void Clients::apply(const offline::TimedEvent& event) {
  using Kind = offline::TimedEvent::Kind;
  if (event.kind == Kind::join) {
    join(event.member);
  } else if (event.kind == Kind::leave) {
    leave(present_.at(event.member.id));
  } else if (event.is_about_member()) {
    Client& client = all_[present_.at(event.member.id)];
    client.is_hung = event.kind == Kind::hang;
    if (!client.is_hung) client.member.speed = event.member.speed;
  } else if (event.kind == Kind::block) {
    const std::uint32_t first = traffic_.unit_of(event.topic, 0);
    event.each_partition(traffic_[first].topic->size,
                         [&](std::uint32_t p, double) { units_[first + p].block = event.block; });
  }
}

void Clients::join(offline::Member member) {
  member.holds = {};
  member.task_offsets = member.task_end_offsets = {};
  const auto process = processes_.emplace(member.process.value_or(member.id), processes_.size());
  present_[member.id] = static_cast<std::uint32_t>(all_.size());
  all_.push_back({std::move(member), process.first->second});
}

// What a hung member has not committed is processed again.
void Clients::leave(std::uint32_t index) {
  Client& client = all_[index];
  if (!client.is_hung) commit(client);
  for (const std::uint32_t unit : client.held[active_role]) {
    units_[unit].owner = MUSTER_NONE;
    units_[unit].position = units_[unit].resume_offset;
  }
  for (const std::uint32_t unit : client.target[active_role]) units_[unit].target = MUSTER_NONE;
  client.held = client.target = {};
  present_.erase(client.member.id);
}

void Clients::set_targets(std::map<std::uint32_t, Roles> targets) {
  for (UnitState& state : units_) state.target = MUSTER_NONE;
  for (auto& [index, roles] : targets) {
    for (const std::uint32_t unit : roles[active_role]) units_[unit].target = index;
    all_[index].target = std::move(roles);
  }
}

// Starts to restore the state of each task that the member holds, unless its process has it.
void Clients::keep_states(const Client& client, std::int64_t now_ms) {
  for (std::size_t role = 0; role < client.held.size(); ++role) {
    for (const std::uint32_t task : client.held.at(role)) {
      const offline::Topic& topic = *traffic_[task].topic;
      if (!topic.stateful) continue;
      const auto state =
          states_.try_emplace({client.process, task}, now_ms + topic.restore_ms.value_or(0));
      if (role == active_role) units_[task].restored_ms = state.first->second;
    }
  }
}

void Clients::forget_unused_states() {
  if (states_.empty()) return;
  auto known = std::exchange(states_, {});
  for (const auto& [id, index] : present_) {
    for (const Roles* roles : {&all_[index].held, &all_[index].target}) {
      for (const auto& tasks : *roles) {
        for (const std::uint32_t task : tasks) {
          if (traffic_[task].topic->stateful)
            states_.insert(known.extract({all_[index].process, task}));
        }
      }
    }
  }
}

void Clients::tick(std::int64_t now_ms) {
  for (const auto& [id, index] : present_) {
    Client& client = all_[index];
    if (std::exchange(client.is_new, false) || expires(client, heartbeat_ms_, now_ms) ||
        (client.member.yields_at_commits && commits_now(client, now_ms))) {
      send_heartbeat(index, now_ms);
    }
    if (client.is_hung) continue;
    work(client, now_ms);
    if (commits_now(client, now_ms)) commit(client);
  }
}

// A member commits before it gives anything up, and fetches again after each change. One that is
// hung gives nothing up, but is given partitions as long as it owes none.
void Clients::send_heartbeat(std::uint32_t index, std::int64_t now_ms) {
  Client& client = all_[index];
  if (client.held == client.target) return;
  const auto is_revoked = [&](std::uint32_t unit) { return units_[unit].target != index; };
  if (std::ranges::any_of(client.held[active_role], is_revoked)) {
    if (client.is_hung || (client.member.yields_at_commits && !commits_now(client, now_ms))) return;
    commit(client);
  }
  for (const std::uint32_t unit : client.held[active_role]) {
    if (is_revoked(unit)) units_[unit].owner = MUSTER_NONE;
  }
  Roles next = client.target;
  for (const std::uint32_t unit : next[active_role]) {
    if (units_[unit].owner == MUSTER_NONE) gain(index, unit);
  }
  std::erase_if(next[active_role], [&](std::uint32_t unit) { return units_[unit].owner != index; });
  if (next[active_role] != client.held[active_role]) {
    client.fetched_stage = Traffic::stage_at(now_ms);
    client.turn = 0;
    client.taken_in_turn = 0;
  }
  client.held = std::move(next);
  keep_states(client, now_ms);
}

void Clients::gain(std::uint32_t index, std::uint32_t unit) {
  units_[unit].owner = index;
  const std::uint32_t from = std::exchange(units_[unit].last_owner, index);
  if (from == MUSTER_NONE || units_[unit].is_paused) return;
  if (all_[from].member.id != all_[index].member.id) on_move_(unit, from, index);
}

std::size_t Clients::oldest_turn(const Client& client, std::int64_t now_ms) const {
  const std::vector<std::uint32_t>& own = client.held[active_role];
  const auto since_ms = [&](std::uint32_t unit) {
    const UnitState& state = units_[unit];
    const bool has_work = state.can_work(now_ms) &&
                          state.position < traffic_.readable_end(unit, client.fetched_stage);
    return has_work ? traffic_.readable_since_ms(unit, state.position, client.fetched_stage)
                    : INT64_MAX;
  };
  return static_cast<std::size_t>(std::ranges::min_element(own, {}, since_ms) - own.begin());
}

// A turn has 100 records, or more if they are cheap, so that a tick has few turns at any rate. A
// member that was measured with a backlog has fetched much more of each partition.
void Clients::work(Client& client, std::int64_t now_ms) {
  const bool has_backlog = client.member.records_per_s.has_value();
  const double least_turn_records = has_backlog ? 5000 : 100;
  constexpr double least_turn_ms = 100;
  constexpr double no_time_ms = 1e-9;
  const std::vector<std::uint32_t>& own = client.held[active_role];
  const std::size_t count = own.size();
  for (const std::uint32_t unit : own) {
    if (units_[unit].block == offline::Block::owner && !units_[unit].is_paused) return;
  }
  const double speed = client.member.speed.value_or(1);
  client.budget_ms = std::min(client.budget_ms, 0.0) + static_cast<double>(tick_ms) * speed;
  for (std::size_t finished = 0; count != 0 && client.budget_ms > no_time_ms;) {
    if (finished == count) {
      if (client.fetched_stage == Traffic::stage_at(now_ms)) return;
      ++client.fetched_stage;
      client.turn = finished = 0;
    }
    if (has_backlog && client.taken_in_turn == 0) client.turn = oldest_turn(client, now_ms);
    const std::uint32_t unit = own[client.turn];
    UnitState& state = units_[unit];
    std::int64_t left = state.can_work(now_ms)
                            ? traffic_.readable_end(unit, client.fetched_stage) - state.position
                            : 0;
    if (left > 0) {
      const double cost_ms = traffic_[unit].topic->cost_ms.value_or(1);
      const auto turn_records =
          static_cast<std::int64_t>(std::max(least_turn_records, least_turn_ms * speed / cost_ms));
      const auto affordable =
          static_cast<std::int64_t>(std::ceil((client.budget_ms - no_time_ms) / cost_ms));
      const std::int64_t taken = std::clamp<std::int64_t>(
          std::min(affordable, turn_records - client.taken_in_turn), 1, left);
      state.position += taken;
      client.budget_ms -= static_cast<double>(taken) * cost_ms;
      client.taken_in_turn += taken;
      left -= taken;
      if (left > 0 && client.taken_in_turn < turn_records) continue;
    }
    finished = left > 0 ? 0 : finished + 1;
    client.turn = (client.turn + 1) % count;
    client.taken_in_turn = 0;
  }
}

void Clients::commit(const Client& client) {
  for (const std::uint32_t unit : client.held[active_role]) {
    UnitState& state = units_[unit];
    state.has_commit = state.has_commit || state.position != state.resume_offset;
    state.resume_offset = state.position;
  }
}

}  // namespace muster::host::simulation
