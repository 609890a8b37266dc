#include "author/simulation/simulation.hpp"

#include "author/simulation/assignor_input.hpp"

#include <base/successors.hpp>
#include <base/warmups.hpp>

#include <algorithm>

namespace muster::host::simulation {
namespace {

// Adds up the waits, once a second.
class WaitMeter {
 public:
  WaitMeter(const Traffic& traffic, std::uint32_t seconds) : traffic_(traffic), seconds_(seconds) {
    for (std::uint32_t unit = 0; unit < traffic.size(); ++unit) {
      const auto number = static_cast<std::int32_t>(traffic[unit].number);
      if (std::ranges::binary_search(traffic[unit].topic->ignored, number)) continue;
      measured_.push_back(unit);
      const std::int64_t first = traffic[unit].first_offset;
      records_ += static_cast<double>(traffic.readable_end(unit, seconds) - first);
      // The first backlog has waited for half of its age already.
      waited_s_ += static_cast<double>(traffic.end_offset(unit, 0) - first) *
                   static_cast<double>(traffic[unit].topic->ages_ms[traffic[unit].number]) / 2000;
    }
  }

  void measure(const Clients& clients, std::uint32_t second, Score& score) {
    constexpr std::uint32_t end_seconds = 30;
    const std::int64_t now_ms = std::int64_t{second} * 1000 + tick_ms;
    std::int64_t oldest_ms = now_ms;
    double lag = 0;
    for (const std::uint32_t unit : measured_) {
      const std::int64_t position = clients.units()[unit].done;
      const std::int64_t own = traffic_.readable_end(unit, second + 1) - position;
      if (own <= 0) continue;
      lag += static_cast<double>(own);
      oldest_ms = std::min(oldest_ms, traffic_.readable_since_ms(unit, position, second + 1));
    }
    const double wait_s = static_cast<double>(now_ms - oldest_ms) / 1000;
    waited_s_ += lag;
    score.worst_wait_s = std::max(score.worst_wait_s, wait_s);
    if (second + end_seconds >= seconds_) score.final_wait_s = std::max(score.final_wait_s, wait_s);
    score.mean_wait_s = waited_s_ / std::max(records_, 1.0);
    score.sample_seconds = (seconds_ + max_samples - 1) / max_samples;
    score.waits_s.resize(second / score.sample_seconds + 1);
    score.lags.resize(score.waits_s.size());
    score.waits_s.back() = std::max(score.waits_s.back(), wait_s);
    score.lags.back() = std::max(score.lags.back(), lag);
  }

 private:
  const Traffic& traffic_;
  std::uint32_t seconds_;
  std::vector<std::uint32_t> measured_;
  double records_ = 0;
  double waited_s_ = 0;
};

// The coordinator's part. It runs the assignor when plugins/groups/common/scheduler.cpp would.
class Simulation {
 public:
  Simulation(offline::Runner* runner, const offline::Group& group, const GroupConfigs& configs,
             std::uint64_t seed, std::uint32_t seconds)
      : runner_(runner),
        group_(group),
        configs_(configs),
        seconds_(seconds),
        traffic_(group, seed, seconds),
        clients_(group, traffic_, configs.heartbeat_ms,
                 [this](std::uint32_t unit, std::uint32_t from, std::uint32_t to) {
                   ++score_.move_count;
                   list(score_.moves, now_ms_, unit, from, to);
                 }),
        input_(group, traffic_, clients_,
               runner != nullptr && (runner->flags() & MUSTER_ASSIGNOR_WANTS_LOADS) != 0),
        memos_(first_memos(group)),
        choices_(traffic_.size()) {}

  std::expected<Score, TimedFault> run() {
    WaitMeter meter(traffic_, seconds_);
    for (; now_ms_ < std::int64_t{seconds_} * 1000; now_ms_ += tick_ms) {
      const bool has_new_members = apply_events();
      if (runner_ != nullptr &&
          (now_ms_ == 0 || has_new_members || has_warmed_up() || start_period())) {
        if (auto fault = assign()) return std::unexpected(TimedFault{now_ms_, std::move(*fault)});
      }
      clients_.tick(now_ms_);
      if (now_ms_ % 1000 == 0) continue;
      meter.measure(clients_, static_cast<std::uint32_t>(now_ms_ / 1000), score_);
    }
    note_end();
    return std::move(score_);
  }

 private:
  // The member that the assignor wants for a unit.
  struct Choice {
    std::uint32_t member = MUSTER_NONE;
    std::int64_t since_ms = 0;
    std::string reason = {};
  };

  // Returns whether the assignor must run, because of a member that has joined or left.
  bool apply_events() {
    using Kind = offline::TimedEvent::Kind;
    bool has_new_members = false;
    for (; next_event_ < group_.events.size(); ++next_event_) {
      const offline::TimedEvent& event = group_.events[next_event_];
      if (event.at_ms > now_ms_) break;
      if (event.kind == Kind::join) has_new_members |= !wait_as_successor(event.member);
      if (event.kind == Kind::leave) has_new_members |= !hand_to_successor(event.member.id);
      clients_.apply(event);
    }
    if (successors_.waiting.empty()) return has_new_members;
    const std::string oldest = successors_.waiting.front();
    return (now_ms_ >= waits_until_ms_.at(oldest) && successors_.expire(oldest, now_ms_)) ||
           has_new_members;
  }

  static bool can_succeed(const offline::Member& newcomer, const offline::Member& leaver) {
    return newcomer.topics == leaver.topics && newcomer.matched == leaver.matched &&
           newcomer.tags == leaver.tags;
  }
  [[nodiscard]] const offline::Member& member_named(const std::string& id) const {
    return clients_[clients_.present().at(id)].member;
  }

  // Both come before their event, and return whether the assignment stays valid.
  bool wait_as_successor(const offline::Member& member) {
    if (configs_.successor_wait_ms == 0 || member.instance_id) return false;
    successors_.note_join(now_ms_, configs_.successor_wait_ms);
    const auto is_predecessor = [&](const auto& entry) {
      return can_succeed(member, clients_[entry.second].member);
    };
    if (!successors_.has_room(now_ms_, clients_.present().size()) ||
        std::ranges::none_of(clients_.present(), is_predecessor)) {
      return false;
    }
    successors_.waiting.push_back(member.id);
    waits_until_ms_[member.id] = now_ms_ + configs_.successor_wait_ms;
    return true;
  }
  bool hand_to_successor(const std::string& leaver) {
    successors_.note_leave(now_ms_);
    if (std::erase(successors_.waiting, leaver) != 0) return true;
    const auto successor = successors_.take(
        [&](const std::string& id) { return can_succeed(member_named(id), member_named(leaver)); });
    if (!successor) return false;
    const std::uint32_t index = clients_.present().at(*successor);
    clients_.inherit(clients_.present().at(leaver), index);
    for (const std::uint32_t unit : clients_[index].target[active_role])
      choices_[unit] = {index, now_ms_, *successor + " succeeds " + leaver};
    return true;
  }

  [[nodiscard]] bool has_warmed_up() const {
    return std::ranges::any_of(held_back_, [&](const base::HeldBackMove& move) {
      return !clients_[move.to].is_hung && clients_.missing_ms(move.to, move.task, now_ms_) == 0;
    });
  }

  // Returns whether a period starts with a run. It does not while members are still moving.
  bool start_period() {
    constexpr std::uint32_t periodic = MUSTER_ASSIGNOR_PERIODIC | MUSTER_ASSIGNOR_WANTS_LOADS;
    if (configs_.period_ms == 0 || now_ms_ < period_start_ms_ + configs_.period_ms) return false;
    period_start_ms_ = now_ms_;
    return (runner_->flags() & periodic) != 0 && clients_.is_reconciled() &&
           successors_.waiting.empty();
  }

  std::optional<offline::Fault> assign() {
    successors_.waiting.clear();
    period_start_ms_ = now_ms_;
    held_back_.clear();
    clients_.forget_unused_states();
    if (clients_.present().empty()) return std::nullopt;
    const offline::GroupView view(input_.at(now_ms_));
    auto returned = runner_->run(view, memos_, configs_.joins_topics);
    if (!returned) return returned.error();
    memos_ = returned->memos;
    std::map<std::uint32_t, Roles> targets;
    for (const auto& [id, member] : clients_.present()) {
      const std::size_t place = targets.size();
      Roles& roles = targets[member];
      for (std::size_t role = 0; role < roles.size(); ++role) {
        for (const std::uint32_t number : returned->placement.at(role)[place]) {
          roles.at(role).push_back(unit_of(view, number));
        }
        std::ranges::sort(roles.at(role));
      }
      for (const std::uint32_t unit : roles[active_role]) {
        if (choices_[unit].member != member) choices_[unit] = {member, now_ms_};
      }
    }
    for (Reason& reason : returned->reasons) {
      Choice& choice = choices_[unit_of(view, reason.unit)];
      if (choice.reason.empty()) choice.reason = std::move(reason.text);
    }
    if (group_.type == offline::GroupType::streams) hold_back(targets);
    clients_.set_targets(std::move(targets));
    return std::nullopt;
  }

  // Applies the streams plugin's rule for warm-ups. That breaks ties by index, so it gets the
  // members in the order of their ids, as in a host.
  void hold_back(std::map<std::uint32_t, Roles>& targets) {
    std::vector<std::uint32_t> members;
    std::vector<base::ByRole> result;
    std::vector<std::vector<std::uint32_t>> copies(traffic_.size());
    base::WarmupInput input{group_.settings.num_warmup_replicas};
    input.targeted.assign(traffic_.size(), MUSTER_NONE);
    for (const auto& [id, member] : clients_.present()) {
      const auto place = static_cast<std::uint32_t>(members.size());
      const Client& client = clients_[member];
      const auto& [active, standby, warmup] = targets.at(member);
      members.push_back(member);
      result.push_back({active, standby, warmup});
      input.processes.push_back(client.process);
      for (const std::uint32_t task : client.target[active_role]) input.targeted[task] = place;
      for (const std::uint32_t task : client.held[standby_role]) copies[task].push_back(place);
      for (const std::uint32_t task : client.held[warmup_role]) copies[task].push_back(place);
    }
    input.owners = input.targeted;  // A member is giving up whatever its target lacks.
    input.state_of = [&](std::uint32_t task, std::uint32_t to) -> std::optional<base::TaskState> {
      const std::int64_t restore_ms = traffic_[task].topic->restore_ms.value_or(0);
      if (!traffic_[task].topic->stateful || restore_ms == 0) return std::nullopt;
      const auto may_run = [&](std::uint32_t place) {
        const auto& names = clients_[members[place]].member.topics;
        return !names || std::ranges::binary_search(*names, *traffic_[task].topic_name);
      };
      const auto copy_of = [&](std::uint32_t place) -> base::TaskCopy {
        const auto missing = clients_.missing_ms(members[place], task, now_ms_);
        return {place, missing == 0, missing == 0, restore_ms - missing.value_or(restore_ms),
                std::ranges::binary_search(clients_[members[place]].held[standby_role], task)};
      };
      base::TaskState state{
          copy_of(to), std::ranges::binary_search(clients_[members[to]].target[warmup_role], task)};
      const std::uint32_t owner = input.owners[task];
      if (owner != MUSTER_NONE && may_run(owner)) state.keeper = owner;
      for (const std::uint32_t place : copies[task]) {
        if (may_run(place)) state.copies.push_back(copy_of(place));
      }
      return state;
    };
    held_back_ = base::WarmupRule::hold_back(input, result);
    for (base::HeldBackMove& move : held_back_) move.to = members[move.to];
    for (std::size_t place = 0; place < members.size(); ++place) {
      targets[members[place]] = {result[place].active, result[place].standby, result[place].warmup};
    }
  }

  [[nodiscard]] std::uint32_t unit_of(const offline::GroupView& view, std::uint32_t number) const {
    const auto [topic, partition] = view.numbering().unit(number);
    return traffic_.unit_of(topic, partition);
  }

  void list(std::vector<TimedMove>& moves, std::int64_t at_ms, std::uint32_t unit,
            std::uint32_t from, std::uint32_t to) const {
    if (moves.size() == max_listed_moves) return;
    const auto cut = [](const std::string& text) { return text.substr(0, max_listed_bytes); };
    moves.push_back(
        {at_ms,
         {cut(*traffic_[unit].topic_name), static_cast<std::int32_t>(traffic_[unit].number),
          cut(clients_[from].member.id), cut(clients_[to].member.id)},
         choices_[unit].member == to ? cut(choices_[unit].reason) : ""});
  }

  void note_end() {
    score_.repeated_count = clients_.repeated();
    for (const auto& [id, member] : clients_.present()) {
      score_.counts[id] = clients_[member].held[active_role].size();
    }
    for (std::uint32_t unit = 0; unit < traffic_.size(); ++unit) {
      const UnitState& state = clients_.units()[unit];
      const Choice& choice = choices_[unit];
      if (state.target == MUSTER_NONE || state.last_owner == MUSTER_NONE) continue;
      if (choice.member == MUSTER_NONE || choice.member == state.last_owner) continue;
      ++score_.pending_count;
      list(score_.pending_moves, choice.since_ms, unit, state.last_owner, choice.member);
    }
  }

  offline::Runner* runner_;  // null if the assignment stays as it is
  const offline::Group& group_;
  GroupConfigs configs_;
  std::uint32_t seconds_;
  Traffic traffic_;
  Clients clients_;
  AssignorInput input_;
  Memos memos_;
  std::vector<Choice> choices_;  // by unit
  std::vector<base::HeldBackMove> held_back_;
  base::Successors successors_;
  std::map<std::string, std::int64_t> waits_until_ms_;  // by member
  std::int64_t now_ms_ = 0;
  std::int64_t period_start_ms_ = 0;
  std::size_t next_event_ = 0;
  Score score_;
};

}  // namespace

void Score::list_at_most(std::size_t count) {
  for (std::vector<TimedMove>* list : {&moves, &pending_moves}) {
    list->resize(std::min(list->size(), count));
    list->shrink_to_fit();
  }
}

std::expected<Score, TimedFault> simulate(offline::Runner& runner, const offline::Group& group,
                                          const GroupConfigs& configs, std::uint64_t seed,
                                          std::uint32_t seconds) {
  return Simulation(&runner, group, configs, seed, seconds).run();
}

Score simulate_unchanged(const offline::Group& group, std::uint64_t seed, std::uint32_t seconds) {
  const GroupConfigs configs;
  return Simulation(nullptr, group, configs, seed, seconds).run().value();
}

}  // namespace muster::host::simulation
