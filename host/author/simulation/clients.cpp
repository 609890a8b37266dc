#include "author/simulation/clients.hpp"

#include <algorithm>
#include <cmath>
#include <ranges>

namespace muster::host::simulation {
namespace {

// Whether a timer with this interval expires at the tick of `now_ms`.
bool expires(const Client& client, std::int64_t interval_ms, std::int64_t now_ms) {
  return (now_ms + client.member.phase_ms.value_or(0)) % interval_ms < tick_ms;
}

constexpr double no_time_ms = 1e-9;

std::int64_t affordable(double budget_ms, double cost_ms) {
  return static_cast<std::int64_t>(std::ceil((budget_ms - no_time_ms) / cost_ms));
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
    state.position = state.done = state.resume_offset = traffic[unit].first_offset;
    // The first files close at different times.
    state.closes_ms = topic.file_ms * (unit * 37 % 100) / 100;
    state.has_commit = !topic.committed_offsets.empty() && topic.committed_offsets[number] >= 0;
    state.is_paused = std::ranges::binary_search(topic.paused, static_cast<std::int32_t>(number));
  }
  for (const offline::Member& member : group.members) {
    const auto index = static_cast<std::uint32_t>(all_.size());
    join(member, 0);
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
    // A member that was measured has begun its poll when it last committed.
    const double polled =
        member.records_per_s.value_or(0) * static_cast<double>(member.phase_ms.value_or(0)) / 1000;
    if (member.poll_records != 0 && polled > 0) {
      client.left_in_poll = member.poll_records - std::llround(polled) % member.poll_records;
      client.is_commit_due = member.phase_ms >= member.commit_interval_ms;
    }
  }
}

bool Clients::is_reconciled() const {
  return std::ranges::all_of(present_, [&](const auto& entry) {
    const Client& client = all_[entry.second];
    return client.held == client.target;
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
    join(event.member, event.at_ms);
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
  } else if (event.kind == Kind::limit) {
    limit_ = event.values.empty() ? std::nullopt : std::optional(event.values[0]);
  }
}

void Clients::join(offline::Member member, std::int64_t now_ms) {
  const std::int64_t warm_ms = now_ms + member.cold.ms;
  member.holds = {};
  member.task_offsets = member.task_end_offsets = {};
  const auto process = processes_.emplace(member.process.value_or(member.id), processes_.size());
  present_[member.id] = static_cast<std::uint32_t>(all_.size());
  all_.push_back({std::move(member), process.first->second});
  all_.back().warm_ms = warm_ms;
}

// What a hung member has not committed is processed again.
void Clients::leave(std::uint32_t index) {
  Client& client = all_[index];
  if (!client.is_hung && !client.member.drops_work) commit(client);
  for (const std::uint32_t unit : client.held[active_role]) release(unit);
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

void Clients::inherit(std::uint32_t leaver, std::uint32_t successor) {
  all_[successor].target = std::exchange(all_[leaver].target, {});
  for (const std::uint32_t unit : all_[successor].target[active_role])
    units_[unit].target = successor;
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
    client.is_heartbeat_due |= expires(client, heartbeat_ms_, now_ms);
    if (client.is_heartbeat_due && client.left_in_poll == 0) send_heartbeat(index, now_ms);
    refill(client, now_ms);
    if (limit_) continue;
    work(client, now_ms, HUGE_VAL);
    end_tick(client, now_ms);
  }
  if (limit_) work_within_limit(now_ms);
}

// What some members leave of their share goes to the others.
void Clients::work_within_limit(std::int64_t now_ms) {
  constexpr int most_rounds = 8;
  shared_budget_ms_ = std::min(shared_budget_ms_, 0.0) + tick_ms * limit_.value_or(0);
  auto busy = present_ | std::views::values | std::ranges::to<std::vector>();
  if (busy.empty()) return;
  std::ranges::rotate(busy, busy.begin() + now_ms / tick_ms % std::ssize(busy));
  for (int round = 0; round < most_rounds && !busy.empty(); ++round) {
    const double share_ms = shared_budget_ms_ / static_cast<double>(busy.size());
    std::erase_if(busy, [&](std::uint32_t index) {
      const double used_ms = work(all_[index], now_ms, std::min(share_ms, shared_budget_ms_));
      shared_budget_ms_ -= used_ms;
      return used_ms == 0;
    });
  }
  for (const auto& [id, index] : present_) end_tick(all_[index], now_ms);
}

void Clients::refill(Client& client, std::int64_t now_ms) {
  const std::vector<std::uint32_t>& own = client.held[active_role];
  const bool stands =
      client.is_hung || client.revoked_ms || std::ranges::any_of(own, [&](std::uint32_t unit) {
        return units_[unit].block == offline::Block::owner && !units_[unit].is_paused;
      });
  const double more_ms = stands ? 0 : tick_ms * client.member.speed.value_or(1);
  client.budget_ms = std::min(client.budget_ms, 0.0) + more_ms;
  client.is_commit_due |= expires(client, client.member.commit_interval_ms.value_or(1), now_ms);
  if (!client.member.has_workers) return;
  for (const std::uint32_t unit : own) {
    units_[unit].budget_ms = std::min(units_[unit].budget_ms, 0.0) + more_ms;
  }
}

void Clients::end_tick(Client& client, std::int64_t now_ms) {
  if (client.is_hung) {
    client.is_commit_due = false;
    return;
  }
  for (const std::uint32_t unit : client.held[active_role]) {
    if (units_[unit].closes_ms <= now_ms) units_[unit].done = units_[unit].position;
  }
  if (client.left_in_poll == 0 && std::exchange(client.is_commit_due, false)) commit(client);
}

// A member fetches again after each change.
void Clients::send_heartbeat(std::uint32_t index, std::int64_t now_ms) {
  Client& client = all_[index];
  if (client.held == client.target && !client.revoked_ms) {
    client.is_heartbeat_due = false;
    return;
  }
  const bool may_gain = has_revoked(index, now_ms);
  client.is_heartbeat_due = client.revoked_ms.has_value();
  if (!may_gain) return;
  Roles next = client.target;
  bool has_gained = false;
  for (const std::uint32_t unit : next[active_role]) {
    if (units_[unit].owner != MUSTER_NONE) continue;
    gain(index, unit, now_ms);
    has_gained = true;
  }
  std::erase_if(next[active_role], [&](std::uint32_t unit) { return units_[unit].owner != index; });
  if (has_gained || next[active_role] != client.held[active_role]) {
    client.fetched_stage = Traffic::stage_at(now_ms);
    client.turn = 0;
    client.taken_in_turn = 0;
    client.resumes_backlog = false;
  }
  client.held = std::move(next);
  keep_states(client, now_ms);
}

// Returns whether the member has given up all that it must. One that is hung gives nothing up, but
// is given partitions as long as it owes none. An eager one also rejoins to gain a partition.
bool Clients::has_revoked(std::uint32_t index, std::int64_t now_ms) {
  Client& client = all_[index];
  const std::vector<std::uint32_t>& own = client.held[active_role];
  const auto is_free = [&](std::uint32_t unit) { return units_[unit].owner == MUSTER_NONE; };
  const auto is_lost = [&](std::uint32_t unit) { return units_[unit].target != index; };
  const bool rejoins =
      client.member.is_eager && (client.revoked_ms || std::ranges::any_of(own, is_lost) ||
                                 std::ranges::any_of(client.target[active_role], is_free));
  const auto is_revoked = [&](std::uint32_t unit) { return rejoins || is_lost(unit); };
  if (std::ranges::any_of(own, is_revoked)) {
    if (client.is_hung) return false;
    client.revoked_ms = client.revoked_ms.value_or(now_ms + client.member.revoke_ms);
    if (now_ms < client.revoked_ms) return false;
    if (!client.member.drops_work) commit(client);
    for (const std::uint32_t unit : own | std::views::filter(is_revoked)) release(unit);
  }
  client.revoked_ms.reset();
  return true;
}

void Clients::release(std::uint32_t unit) {
  UnitState& state = units_[unit];
  state.owner = MUSTER_NONE;
  repeated_ += state.position - state.resume_offset;
  state.position = state.done = state.resume_offset;
}

void Clients::gain(std::uint32_t index, std::uint32_t unit, std::int64_t now_ms) {
  units_[unit].owner = index;
  units_[unit].warm_ms = now_ms + traffic_[unit].topic->cold.ms;
  const std::uint32_t from = std::exchange(units_[unit].last_owner, index);
  if (from == MUSTER_NONE || units_[unit].is_paused) return;
  if (all_[from].member.id != all_[index].member.id) on_move_(unit, from, index);
}

std::int64_t Clients::left_of(std::uint32_t unit, std::uint32_t stage, std::int64_t now_ms) const {
  const UnitState& state = units_[unit];
  if (!state.can_work(now_ms)) return 0;
  return std::max<std::int64_t>(traffic_.readable_end(unit, stage) - state.position, 0);
}

double Clients::cost_of(const Client& client, std::uint32_t unit, std::int64_t now_ms) const {
  const offline::Topic& topic = *traffic_[unit].topic;
  return topic.cost_ms.value_or(1) * (now_ms < units_[unit].warm_ms ? topic.cold.cost : 1) *
         (now_ms < client.warm_ms ? client.member.cold.cost : 1);
}

void Clients::process(std::uint32_t unit, std::int64_t records, std::int64_t now_ms) {
  UnitState& state = units_[unit];
  const std::int64_t file_ms = traffic_[unit].topic->file_ms;
  const bool is_first = state.position == traffic_[unit].first_offset && state.warm_ms == 0;
  if (state.done == state.position && !is_first) state.closes_ms = now_ms + file_ms;
  state.position += records;
  if (file_ms == 0) state.done = state.position;
}

std::size_t Clients::oldest_turn(const Client& client, std::int64_t now_ms) const {
  const std::vector<std::uint32_t>& own = client.held[active_role];
  const auto since_ms = [&](std::uint32_t unit) {
    return left_of(unit, client.fetched_stage, now_ms) > 0
               ? traffic_.readable_since_ms(unit, units_[unit].position, client.fetched_stage)
               : INT64_MAX;
  };
  return static_cast<std::size_t>(std::ranges::min_element(own, {}, since_ms) - own.begin());
}

double Clients::work(Client& client, std::int64_t now_ms, double most_ms) {
  if (!client.member.has_workers) return work_in_turns(client, now_ms, most_ms);
  const std::vector<std::uint32_t>& own = client.held[active_role];
  double used_ms = 0;
  for (std::size_t count = 0; count < own.size() && used_ms + no_time_ms < most_ms; ++count) {
    const std::uint32_t unit = own[client.turn++ % own.size()];
    double& budget_ms = units_[unit].budget_ms;
    if (budget_ms <= no_time_ms) continue;
    const double cost_ms = cost_of(client, unit, now_ms);
    const std::int64_t taken = std::min(affordable(std::min(budget_ms, most_ms - used_ms), cost_ms),
                                        left_of(unit, Traffic::stage_at(now_ms), now_ms));
    if (taken > 0) process(unit, taken, now_ms);
    budget_ms -= static_cast<double>(taken) * cost_ms;
    used_ms += static_cast<double>(taken) * cost_ms;
  }
  return used_ms;
}

// A turn has 100 records, or more if they are cheap, so that a tick has few turns at any rate. A
// member that polls, or was measured with a backlog, has fetched much more of each partition.
double Clients::work_in_turns(Client& client, std::int64_t now_ms, double most_ms) {
  const bool polls = client.member.poll_records != 0;
  const double least_turn_records = polls || client.member.records_per_s ? 5000 : 100;
  constexpr double least_turn_ms = 100;
  const std::vector<std::uint32_t>& own = client.held[active_role];
  const std::size_t count = own.size();
  const double speed = client.member.speed.value_or(1);
  const double before_ms = client.budget_ms;
  const double kept_ms = std::max(before_ms - most_ms, 0.0);
  for (std::size_t finished = 0; count != 0 && client.budget_ms - kept_ms > no_time_ms;) {
    if (finished == count) {
      if (client.fetched_stage == Traffic::stage_at(now_ms)) {
        client.left_in_poll = 0;
        break;
      }
      // Java's consumer fetches only when it has run out, and then gets all that there is.
      client.fetched_stage = polls ? Traffic::stage_at(now_ms) : client.fetched_stage + 1;
      client.turn = finished = 0;
    }
    if (client.resumes_backlog && client.taken_in_turn == 0)
      client.turn = oldest_turn(client, now_ms);
    const std::uint32_t unit = own[client.turn];
    std::int64_t left = left_of(unit, client.fetched_stage, now_ms);
    if (left > 0) {
      const double cost_ms = cost_of(client, unit, now_ms);
      const auto turn_records =
          static_cast<std::int64_t>(std::max(least_turn_records, least_turn_ms * speed / cost_ms));
      std::int64_t taken =
          std::clamp<std::int64_t>(std::min(affordable(client.budget_ms - kept_ms, cost_ms),
                                            turn_records - client.taken_in_turn),
                                   1, left);
      if (polls && client.left_in_poll == 0) {
        if (std::exchange(client.is_commit_due, false)) commit(client);
        if (client.is_heartbeat_due && client.held != client.target) break;
        client.is_heartbeat_due = false;
        client.left_in_poll = poll_size(client, now_ms, taken);
      }
      if (client.left_in_poll != 0) {
        taken = std::min(taken, client.left_in_poll);
        client.left_in_poll -= taken;
      }
      process(unit, taken, now_ms);
      client.budget_ms -= static_cast<double>(taken) * cost_ms;
      client.taken_in_turn += taken;
      left -= taken;
      if (left > 0 && client.taken_in_turn < turn_records) continue;
    }
    finished = left > 0 ? 0 : finished + 1;
    client.turn = (client.turn + 1) % count;
    client.taken_in_turn = 0;
  }
  return before_ms - client.budget_ms;
}

// Polls that end within one turn count as one, so that a tick has few of them at any rate.
std::int64_t Clients::poll_size(const Client& client, std::int64_t now_ms,
                                std::int64_t of_turn) const {
  std::int64_t size = 0;
  for (const std::uint32_t unit : client.held[active_role]) {
    if (size >= client.member.poll_records) break;
    size += left_of(unit, Traffic::stage_at(now_ms), now_ms);
  }
  return std::max(std::min(size, client.member.poll_records), of_turn);
}

void Clients::commit(const Client& client) {
  for (const std::uint32_t unit : client.held[active_role]) {
    UnitState& state = units_[unit];
    state.has_commit = state.has_commit || state.done != state.resume_offset;
    state.resume_offset = state.done;
  }
}

}  // namespace muster::host::simulation
