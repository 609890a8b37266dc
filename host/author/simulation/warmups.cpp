#include "author/simulation/warmups.hpp"

#include <algorithm>
#include <set>

namespace muster::host::simulation {
namespace {

class Refinement {
 public:
  Refinement(const std::map<std::uint32_t, Roles>& result, const Clients& clients,
             const Traffic& traffic, std::int64_t now_ms)
      : clients_(clients),
        traffic_(traffic),
        now_ms_(now_ms),
        holders_(traffic.size()),
        copies_(traffic.size()) {
    for (const auto& [member, roles] : result) {
      warmups_ += roles[warmup_role].size();
      for (std::size_t role = 0; role < roles.size(); ++role) {
        for (const std::uint32_t task : roles.at(role)) holders_[task].at(role).push_back(member);
        if (role == active_role) continue;
        for (const std::uint32_t task : clients[member].held.at(role)) {
          copies_[task].push_back(member);
        }
      }
    }
  }

  std::vector<HeldBack> run(std::uint32_t most_warmups) {
    std::vector<HeldBack> moves;
    for (std::uint32_t task = 0; task < traffic_.size(); ++task) {
      for (const std::uint32_t to : holders_[task][active_role]) {
        if (must_wait(task, to)) moves.push_back({task, to});
      }
    }
    // What warms up already goes on.
    std::ranges::stable_partition(moves, [&](const HeldBack& move) {
      return std::ranges::binary_search(clients_[move.to].target[warmup_role], move.task);
    });
    for (const HeldBack& move : moves) apply(move, most_warmups);
    return moves;
  }

  void write(std::map<std::uint32_t, Roles>& targets) const {
    for (auto& [member, roles] : targets) roles = {};
    for (std::uint32_t task = 0; task < traffic_.size(); ++task) {
      for (std::size_t role = 0; role < holders_[task].size(); ++role) {
        for (const std::uint32_t member : holders_[task].at(role)) {
          targets[member].at(role).push_back(task);
        }
      }
    }
  }

 private:
  [[nodiscard]] bool has_state(std::uint32_t member, std::uint32_t task) const {
    return clients_.missing_ms(member, task, now_ms_) == 0;
  }

  [[nodiscard]] bool must_wait(std::uint32_t task, std::uint32_t to) const {
    const offline::Topic& topic = *traffic_[task].topic;
    if (!topic.stateful || topic.restore_ms == 0 || has_state(to, task)) return false;
    const std::uint32_t keeper = keeper_of(task);
    return keeper != MUSTER_NONE && clients_[keeper].process != clients_[to].process;
  }

  // Returns the member that runs the task meanwhile, or MUSTER_NONE.
  [[nodiscard]] std::uint32_t keeper_of(std::uint32_t task) const {
    const auto may_run = [&](std::uint32_t member) {
      const auto& names = clients_[member].member.topics;
      return !names || std::ranges::binary_search(*names, *traffic_[task].topic_name);
    };
    const std::uint32_t targeted = clients_.units()[task].target;
    if (targeted != MUSTER_NONE && may_run(targeted)) return targeted;
    for (const std::uint32_t member : copies_[task]) {
      if (has_state(member, task) && may_run(member)) return member;
    }
    return MUSTER_NONE;
  }

  void apply(const HeldBack& move, std::uint32_t most_warmups) {
    auto& [active, standbys, warmups] = holders_[move.task];
    active = {keeper_of(move.task)};
    std::set occupied{clients_[active[0]].process, clients_[move.to].process};
    const auto occupy = [&](std::uint32_t member) {
      return occupied.insert(clients_[member].process).second;
    };
    warmups_ -= std::erase_if(warmups, [&](std::uint32_t member) { return !occupy(member); });
    if (warmups_ < most_warmups) {
      warmups.push_back(move.to);
      ++warmups_;
    } else {
      occupied.erase(clients_[move.to].process);
    }
    // The task has as many standbys as in the result, and first those that it has now.
    std::vector<std::uint32_t> offers = copies_[move.task];
    std::erase_if(offers, [&](std::uint32_t member) {
      return !std::ranges::binary_search(clients_[member].held[standby_role], move.task);
    });
    offers.insert(offers.end(), standbys.begin(), standbys.end());
    offers.push_back(move.to);
    const std::size_t wanted = std::exchange(standbys, {}).size();
    for (const std::uint32_t member : offers) {
      if (standbys.size() < wanted && occupy(member)) standbys.push_back(member);
    }
  }

  const Clients& clients_;
  const Traffic& traffic_;
  std::int64_t now_ms_;
  std::vector<Roles> holders_;                      // by task: the members that get each role
  std::vector<std::vector<std::uint32_t>> copies_;  // by task: who has a standby or warm-up now
  std::size_t warmups_ = 0;
};

}  // namespace

std::vector<HeldBack> hold_back(std::map<std::uint32_t, Roles>& result, const Clients& clients,
                                const Traffic& traffic, std::uint32_t most_warmups,
                                std::int64_t now_ms) {
  if (most_warmups == 0) return {};
  Refinement refinement(result, clients, traffic, now_ms);
  std::vector<HeldBack> moves = refinement.run(most_warmups);
  if (!moves.empty()) refinement.write(result);
  return moves;
}

}  // namespace muster::host::simulation
