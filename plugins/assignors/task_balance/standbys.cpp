// The standbys of both assignors. A copy is numbered replica * tasks + task.
#include <tasks/places.hpp>

#include <algorithm>
#include <functional>
#include <limits>
#include <queue>
#include <set>
#include <tuple>

#include "steps.hpp"

namespace muster::task_balance {
namespace {

using Priced = std::pair<double, std::uint32_t>;  // a process, with the price of one standby

class Standbys {
 public:
  Standbys(const Layout& of, const Indexes& active, std::uint32_t replicas)
      : layout(of),
        places(of.view),
        processes(replicas * active.size(), nobody),
        held(of.group.process_count),
        active_(active),
        tasks_(static_cast<std::uint32_t>(active.size())) {}

  [[nodiscard]] std::uint32_t task_of(std::uint32_t copy) const { return copy % tasks_; }
  // What a process's next or last standby adds to the sum of count * count / threads.
  [[nodiscard]] Priced next_price(std::uint32_t process) const { return price(process, 1); }
  [[nodiscard]] Priced last_price(std::uint32_t process) const { return price(process, -1); }

  // Calls `visit` with the process of the active task and of each other copy.
  void each_other(std::uint32_t copy, const auto& visit) const {
    const std::uint32_t task = task_of(copy);
    visit(layout.process_of(active_[task]));
    for (std::uint32_t other = task; other < processes.size(); other += tasks_) {
      if (other != copy && processes[other] != nobody) visit(processes[other]);
    }
  }
  [[nodiscard]] bool has_other(std::uint32_t process, std::uint32_t copy) const {
    bool has = false;
    each_other(copy, [&](std::uint32_t other) { has |= other == process; });
    return has;
  }
  // Any tag value in common counts, and one of an earlier tag a little more.
  [[nodiscard]] std::uint64_t overlap(std::uint32_t place, std::uint32_t process) const {
    std::uint64_t sum = 0;
    for (std::uint32_t tag = 0; tag < places.tag_count(); ++tag) {
      if (places.values(tag)[place] == places.values(tag)[places.of(process)])
        sum += UINT32_MAX - tag;
    }
    return sum;
  }
  // The overlap with the task's other copies, or the maximum if they fill the place.
  [[nodiscard]] std::uint64_t cost(std::uint32_t place, std::uint32_t copy) const {
    if (places.count() == 1) return 0;
    std::uint64_t sum = 0;
    std::size_t free = places.processes(place).size();
    each_other(copy, [&](std::uint32_t other) {
      sum += overlap(place, other);
      if (places.of(other) == place) --free;
    });
    return free == 0 ? UINT64_MAX : sum;
  }

  void put(std::uint32_t copy, std::uint32_t process) {
    if (const std::uint32_t from = std::exchange(processes[copy], process); from != nobody)
      held[from].erase(std::find(held[from].rbegin(), held[from].rend(), copy).base() - 1);
    held[process].push_back(copy);
  }

  const Layout& layout;
  const rack_aware::Places places;
  Indexes processes;          // by copy
  std::vector<Indexes> held;  // by process; the copies that are new there come last

 private:
  [[nodiscard]] Priced price(std::uint32_t process, int step) const {
    return {(2 * static_cast<double>(held[process].size()) + step) /
                static_cast<double>(layout.threads(process).size()),
            process};
  }

  const Indexes& active_;
  std::uint32_t tasks_;
};

// Puts each copy in a place of the lowest cost: with its state, or else on the cheapest process.
class FirstPlacing {
 public:
  explicit FirstPlacing(Standbys& standbys)
      : all_(standbys), costs_(all_.places.count()), queues_(costs_.size()) {}

  void run() {
    const Layout& layout = all_.layout;
    Indexes open;
    for (std::uint32_t subtopology = 0; subtopology < layout.view.subtopology_count();
         ++subtopology) {
      if (!layout.view.is_stateful(subtopology)) continue;
      for (const std::uint32_t task : layout.tasks_of(subtopology)) {
        for (std::uint32_t copy = task; copy < all_.processes.size();
             copy += layout.view.task_count()) {
          if (!keep(copy)) open.push_back(copy);
        }
      }
    }
    for (std::uint32_t process = 0; process < all_.held.size(); ++process)
      queues_[all_.places.of(process)].push(all_.next_price(process));
    for (const std::uint32_t copy : open) {
      if (!keep(copy)) give(copy);
    }
  }

 private:
  using Queue = std::priority_queue<Priced, std::vector<Priced>, std::greater<>>;

  // It also sets the costs for give().
  bool keep(std::uint32_t copy) {
    for (std::uint32_t place = 0; place < costs_.size(); ++place)
      costs_[place] = all_.cost(place, copy);
    least_ = std::ranges::min(costs_);
    const Layout& layout = all_.layout;
    const std::uint32_t holder = layout.find_holder(all_.task_of(copy), [&](std::uint32_t member) {
      const std::uint32_t process = layout.process_of(member);
      return costs_[all_.places.of(process)] == least_ && !all_.has_other(process, copy);
    });
    if (holder != nobody) all_.put(copy, layout.process_of(holder));
    return holder != nobody;
  }

  void give(std::uint32_t copy) {
    auto best = static_cast<std::size_t>(std::ranges::find(costs_, least_) - costs_.begin());
    for (std::size_t place = best + 1; place < costs_.size(); ++place) {
      if (costs_[place] == least_ && queues_[place].top() < queues_[best].top()) best = place;
    }
    Queue& queue = queues_[best];
    for (taken_.clear(); taken_.empty() || all_.has_other(taken_.back(), copy); queue.pop())
      taken_.push_back(queue.top().second);
    all_.put(copy, taken_.back());
    for (const std::uint32_t process : taken_) queue.push(all_.next_price(process));
  }

  Standbys& all_;
  std::vector<std::uint64_t> costs_;  // by place, for the present copy
  std::uint64_t least_ = 0;
  std::vector<Queue> queues_;  // by place
  Indexes taken_;
};

// Passes copies along chains of processes, from the dearest to a cheaper one, until no chain is
// left.
class Levelling {
 public:
  explicit Levelling(Standbys& standbys)
      : all_(standbys), receivers_(all_.places.count()), brought_by_(all_.held.size()) {
    for (std::uint32_t process = 0; process < all_.held.size(); ++process) enter(process);
  }

  void run() {
    while (!donors_.empty()) {
      const Priced donor = *donors_.rbegin();
      limit_ = donor.first;
      if (std::ranges::none_of(receivers_, [&](const auto& of) {
            return !of.empty() && of.begin()->first < limit_;
          }))
        return;
      reached_.clear();
      // Those that a failed search has reached can neither give nor take any more.
      if (!search(donor.second)) continue;
      for (std::uint32_t to = reached_.back(); to != donor.second;) {
        const std::uint32_t copy = brought_by_[to];
        all_.put(copy, std::exchange(to, all_.processes[copy]));
      }
      for (const std::uint32_t process : reached_) enter(process);
    }
  }

 private:
  void enter(std::uint32_t process) {
    donors_.insert(all_.last_price(process));
    receivers_[all_.places.of(process)].insert(all_.next_price(process));
  }

  void reach(std::uint32_t process, std::uint32_t copy) {
    donors_.erase(all_.last_price(process));
    receivers_[all_.places.of(process)].erase(all_.next_price(process));
    brought_by_[process] = copy;
    reached_.push_back(process);
  }

  // With several tags, an equal sum is not enough for the next run to keep the copy.
  [[nodiscard]] bool may_go(std::uint32_t copy, std::uint32_t place) const {
    const std::uint32_t from = all_.places.of(all_.processes[copy]);
    if (all_.places.tag_count() < 2) return all_.cost(place, copy) <= all_.cost(from, copy);
    bool may = true;
    all_.each_other(copy, [&](std::uint32_t other) {
      may &= all_.overlap(place, other) == all_.overlap(from, other);
    });
    return may;
  }

  // The cheapest process below `limit` that is not reached and can take the copy, or nobody.
  [[nodiscard]] std::uint32_t receiver_of(std::uint32_t copy, double limit) const {
    std::uint32_t best = nobody;
    for (std::uint32_t place = 0; place < receivers_.size(); ++place) {
      for (const auto& [price, process] : receivers_[place]) {
        if (price >= limit || !may_go(copy, place)) break;
        if (!all_.has_other(process, copy)) std::tie(limit, best) = std::pair(price, process);
      }
    }
    return best;
  }

  // Returns whether the process can pass a copy to a cheap one, which is then the last reached.
  bool ends_chain(std::uint32_t process, std::uint32_t brought) {
    reach(process, brought);
    return std::ranges::any_of(all_.held[process] | std::views::reverse, [&](std::uint32_t copy) {
      const std::uint32_t receiver = receiver_of(copy, limit_);
      if (receiver != nobody) reach(receiver, copy);
      return receiver != nobody;
    });
  }

  bool search(std::uint32_t donor) {
    constexpr double any_price = std::numeric_limits<double>::infinity();
    if (ends_chain(donor, nobody)) return true;
    for (std::size_t done = 0; done < reached_.size();) {
      for (const std::uint32_t copy : all_.held[reached_[done++]] | std::views::reverse) {
        for (auto next = receiver_of(copy, any_price); next != nobody;
             next = receiver_of(copy, any_price)) {
          if (ends_chain(next, copy)) return true;
        }
      }
    }
    return false;
  }

  Standbys& all_;
  std::set<Priced> donors_;
  std::vector<std::set<Priced>> receivers_;  // by place
  double limit_ = 0;                         // the price of the present donor
  Indexes reached_;
  Indexes brought_by_;  // by process: the copy that the chain passes to it
};

}  // namespace

void place_standbys(const Layout& layout, const Indexes& active, sdk::TaskSink& out) {
  const std::uint32_t replicas =
      std::min(layout.group.standby_replicas, layout.group.process_count - 1);
  if (replicas == 0) return;
  Standbys standbys(layout, active, replicas);
  FirstPlacing(standbys).run();
  Levelling(standbys).run();
  const Indexes members = layout.choose_threads(standbys.processes);
  for (std::size_t first = 0; first < members.size(); first += active.size())
    out.standby(0, std::span(members).subspan(first, active.size()));
}

}  // namespace muster::task_balance
