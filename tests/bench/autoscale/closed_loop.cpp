#include "closed_loop.hpp"

#include "admin/operations/group_sizer.hpp"
#include "author/simulation/assignor_input.hpp"
#include "author/simulation/dice.hpp"

#include <algorithm>
#include <cmath>
#include <deque>
#include <print>
#include <ranges>
#include <stdexcept>

namespace muster::bench::autoscale {
namespace {

namespace offline = host::offline;
namespace simulation = host::simulation;
using Kind = offline::TimedEvent::Kind;

constexpr std::uint32_t start_s = 20;  // of a pod
constexpr std::uint32_t noise_period_s = 5;
constexpr double keda_threshold = 200;  // records of lag for each pod

// The default behaviour, every 15 s. KEDA wakes a deployment with one pod.
class Autoscaler {
 public:
  std::int64_t step(std::int64_t pods, double metric) {
    constexpr std::size_t five_minutes = 20;
    const bool is_close =
        pods > 0 && std::abs(metric / static_cast<double>(pods) - 1) <= 0.1 + 1e-9;
    if (wishes_.empty()) wishes_.push_back(pods);
    if (wishes_.size() == five_minutes) wishes_.pop_front();
    const std::int64_t wish =
        wishes_.emplace_back(is_close ? pods : std::llround(std::ceil(metric)));
    if (wish <= pods) return std::min(pods, std::ranges::max(wishes_));
    return pods == 0 ? 1 : std::min(wish, std::max(2 * pods, pods + 4));
  }

 private:
  std::deque<std::int64_t> wishes_;
};

class Loop {
 public:
  Loop(const Scenario& scenario, const offline::Subject& assignor, std::uint64_t seed)
      : scenario_(scenario),
        dice_("autoscale", seed),
        seconds_(static_cast<std::uint32_t>(scenario.hours * hour)),
        group_(draw_group()),
        traffic_(group_, seed, seconds_),
        clients_(group_, traffic_, 5000, [](auto...) {}),
        runner_(assignor),
        input_(group_, traffic_, clients_, (runner_.flags() & MUSTER_ASSIGNOR_WANTS_LOADS) != 0) {}

  Result run(Rule rule, bool traces) {
    resize(scenario_.pods, 0);
    double waited_s = 0;
    for (; now_s_ < seconds_; ++now_s_) {
      follow_scenario();
      // A host reads offsets every 2 s and members every 10 s.
      if (rule == Rule::muster && now_s_ % 2 == 0) sample(now_s_ % 10 == 0);
      clients_.tick(now_ms());
      clients_.tick(now_ms() + simulation::tick_ms);
      result_.pod_hours += static_cast<double>(pods_.size()) / hour;
      if (now_s_ % noise_period_s == 0) waited_s += noise_period_s * note_waits();
      if (now_s_ % 15 == 14) scale(rule, traces);
    }
    double records = 0;
    for (const std::uint32_t unit : units())
      records += static_cast<double>(traffic_.end_offset(unit, seconds_));
    result_.mean_wait_s = waited_s / records;
    return result_;
  }

 private:
  struct Pod {
    std::string id;
    std::uint32_t ready_s;
    double speed;
    std::uint32_t stop_s = UINT32_MAX;
  };

  [[nodiscard]] std::int64_t now_ms() const { return std::int64_t{now_s_} * 1000; }
  [[nodiscard]] std::ranges::iota_view<std::uint32_t, std::uint32_t> units() const {
    return std::views::iota(0U, traffic_.size());
  }

  [[nodiscard]] std::vector<double> true_rates(std::size_t topic, double at_s,
                                               double factor) const {
    std::vector<double> rates = weights_[topic];
    for (double& rate : rates) rate *= scenario_.topics[topic].rate(at_s) * factor;
    rates[0] += scenario_.topics[topic].hot(at_s) * factor;
    return rates;
  }

  // Partitions differ by up to a fifth, and the traffic wanders by 7% for about two minutes.
  offline::Group draw_group() {
    offline::Group group;
    for (const Topic& topic : scenario_.topics) {
      std::vector<double>& weights = weights_.emplace_back();
      for (std::uint32_t rank = 1; rank <= topic.partitions; ++rank)
        weights.push_back((0.8 + 0.4 * dice_.uniform()) * std::pow(rank, -topic.skew));
      const double sum = std::ranges::fold_left(weights, 0.0, std::plus{});
      for (double& weight : weights) weight /= sum;
      const std::vector<std::int64_t> zeros(topic.partitions);
      group.topics[std::to_string(weights_.size() - 1)] = {
          .size = topic.partitions,
          .committed_offsets = zeros,
          .produce_rates = true_rates(weights_.size() - 1, 0, 1),
          .ages_ms = zeros,
          .cost_ms = topic.cost_ms};
    }
    double noise = 0;
    for (std::uint32_t at_s = 0; at_s < seconds_; at_s += noise_period_s) {
      noise = 0.96 * noise + 0.02 * dice_.normal();
      for (std::size_t topic = 0; topic < weights_.size(); ++topic) {
        group.events.push_back({.at_ms = std::int64_t{at_s} * 1000,
                                .kind = Kind::rates,
                                .topic = std::to_string(topic),
                                .values = true_rates(topic, at_s, 1 + noise)});
      }
    }
    return group;
  }

  Pod new_pod(std::uint32_t ready_s) {
    return {std::format("pod-{:04}", started_++), ready_s, 0.9 + 0.2 * dice_.uniform()};
  }
  void stop(Pod pod, std::uint32_t at_s) {
    pod.stop_s = at_s;
    stopping_.push_back(std::move(pod));
  }
  void resize(std::int64_t count, std::uint32_t ready_s) {
    for (; std::ssize(pods_) > count; pods_.pop_back()) stop(pods_.back(), now_s_);
    while (std::ssize(pods_) < count) pods_.push_back(new_pod(ready_s));
  }

  void follow_scenario() {
    for (const double release_s : scenario_.releases) {
      for (std::size_t i = 0; i < pods_.size(); ++i) {
        if (now_s_ != std::lround(release_s) + 30 * static_cast<std::int64_t>(i % 4)) continue;
        stop(std::exchange(pods_[i], new_pod(now_s_ + start_s)),
             now_s_ + (scenario_.surges ? start_s + 8 : 0));
      }
    }
    bool has_changed = false;
    std::erase_if(stopping_, [&](const Pod& pod) {
      if (now_s_ < pod.stop_s) return false;
      if (clients_.present().contains(pod.id)) clients_.apply({now_ms(), Kind::leave, {pod.id}});
      return has_changed = true;
    });
    for (const Pod& pod : pods_) {
      if (now_s_ < pod.ready_s || (now_s_ != pod.ready_s && now_s_ % noise_period_s != 1)) continue;
      offline::Member member = scenario_.pod;
      member.id = pod.id;
      member.speed = pod.speed * scenario_.speed(now_s_) *
                     (&pod == pods_.data() ? scenario_.first_pod_speed(now_s_) : 1);
      if (now_s_ == 0) member.cold = {};
      if (now_s_ == pod.ready_s) member.phase_ms = 500 * dice_.below(600);
      has_changed = has_changed || now_s_ == pod.ready_s;
      clients_.apply(
          {now_ms(), now_s_ == pod.ready_s ? Kind::join : Kind::speed, std::move(member)});
    }
    const double limit = scenario_.limit(now_s_);
    clients_.apply(
        {.kind = Kind::limit, .values = limit < 1e9 ? std::vector{limit} : std::vector<double>()});
    const bool is_due = (runner_.flags() & MUSTER_ASSIGNOR_WANTS_LOADS) != 0 &&
                        now_s_ >= assigned_s_ + 10 && clients_.is_reconciled();
    if ((has_changed || is_due) && !clients_.present().empty()) assign();
  }

  void assign() {
    assigned_s_ = now_s_;
    const offline::GroupView view(input_.at(now_ms()));
    auto returned = runner_.run(view, memos_);
    if (!returned) throw std::runtime_error(returned.error().text);
    memos_ = returned->memos;
    std::map<std::uint32_t, simulation::Roles> targets;
    for (const auto& [member, numbers] :
         std::views::zip(clients_.present() | std::views::values, returned->placement[0])) {
      std::vector<std::uint32_t>& own = targets[member][simulation::active_role];
      for (const std::uint32_t number : numbers) {
        const auto [topic, partition] = view.numbering().unit(number);
        own.push_back(traffic_.unit_of(topic, partition));
      }
      std::ranges::sort(own);
    }
    clients_.set_targets(std::move(targets));
  }

  void sample(bool reads_members) {
    if (reads_members) {
      members_.clear();
      owners_.assign(traffic_.size(), 0);
      for (const auto& [id, index] : clients_.present()) {
        members_.emplace_back().id = id;
        for (const std::uint32_t unit : clients_[index].held[simulation::active_role])
          owners_[unit] = host::owner_number(id);
      }
    }
    host::GroupMeter::Sample sample;
    for (const std::uint32_t unit : units()) {
      sample[*traffic_[unit].topic_name].push_back({clients_.units()[unit].resume_offset,
                                                    traffic_.end_offset(unit, now_s_), -1,
                                                    owners_[unit]});
    }
    meter_.add(sample, now_ms() + 1, now_ms() + 1);
    for (const auto& [topic, index, offset] : meter_.standstills())
      meter_.partition(topic, index)->note_fetch(offset, offset, true);
    sizer_.update({meter_, host::assess(meter_, members_).members, reads_members,
                   scenario_.assignor == "lag-aware"});
  }

  // Returns the records that wait.
  double note_waits() {
    double lag = 0;
    for (const std::uint32_t unit : units()) {
      const std::int64_t done = clients_.units()[unit].done;
      if (done >= traffic_.end_offset(unit, now_s_ + 1) || (scenario_.ignores_hot && unit == 0))
        continue;
      lag += static_cast<double>(traffic_.end_offset(unit, now_s_ + 1) - done);
      const std::int64_t wait_ms =
          now_ms() + 1000 - traffic_.readable_since_ms(unit, done, now_s_ + 1);
      result_.worst_wait_s = std::max(result_.worst_wait_s, static_cast<double>(wait_ms) / 1000);
    }
    return lag;
  }

  // It sizes as Muster does, from the true rates, costs, speed and limit.
  [[nodiscard]] std::int64_t oracle() const {
    if (scenario_.limit(now_s_) == 0) return std::ssize(pods_);
    std::vector<double> loads;
    std::vector<double> backlogs_s;
    for (const auto& [index, topic] : std::views::enumerate(scenario_.topics)) {
      const double cost_s = topic.cost_ms / 1000 / scenario_.speed(now_s_);
      for (const double rate : true_rates(static_cast<std::size_t>(index), now_s_, 1)) {
        const auto unit = static_cast<std::uint32_t>(loads.size());
        const std::int64_t backlog =
            traffic_.end_offset(unit, now_s_) - clients_.units()[unit].position;
        loads.push_back(rate * cost_s);
        backlogs_s.push_back(cost_s * static_cast<double>(std::max<std::int64_t>(backlog, 0)));
      }
    }
    return std::min<std::int64_t>(
        std::max(host::members_for(loads, host::GroupSizer::aim_busy),
                 host::members_to_catch_up(loads, backlogs_s)),
        std::llround(std::ceil(scenario_.limit(now_s_) / scenario_.speed(now_s_) / 0.9)));
  }

  [[nodiscard]] double metric(Rule rule) const {
    if (rule != Rule::keda)
      return static_cast<double>(rule == Rule::muster ? sizer_.needed() : oracle());
    std::int64_t lag = 0;
    for (const std::uint32_t unit : units())
      lag += traffic_.end_offset(unit, now_s_ + 1) - clients_.units()[unit].resume_offset;
    return std::min<double>(static_cast<double>(lag) / keda_threshold, traffic_.size());
  }

  void scale(Rule rule, bool traces) {
    const std::int64_t pods = std::ssize(pods_);
    const std::int64_t count = std::clamp<std::int64_t>(autoscaler_.step(pods, metric(rule)),
                                                        scenario_.least_pods, traffic_.size());
    if (count == pods) return;
    if (traces) {
      std::println("{:7.1f} min: {} to {} pods, worst wait {:.0f} s; {}", now_s_ / 60.0, pods,
                   count, result_.worst_wait_s, sizer_.why());
    }
    ++result_.changes;
    if (scenario_.limit(now_s_) == 0)
      result_.growth_in_outage += static_cast<double>(std::max<std::int64_t>(count - pods, 0));
    resize(count, now_s_ + start_s);
  }

  const Scenario& scenario_;
  simulation::Dice dice_;
  std::uint32_t seconds_;
  std::vector<std::vector<double>> weights_;  // by topic and partition
  offline::Group group_;
  simulation::Traffic traffic_;
  simulation::Clients clients_;
  offline::Runner runner_;
  simulation::AssignorInput input_;
  host::Memos memos_;

  std::uint32_t now_s_ = 0;
  std::uint32_t assigned_s_ = 0;
  int started_ = 0;
  std::vector<Pod> pods_;
  std::vector<Pod> stopping_;
  Autoscaler autoscaler_;

  std::vector<host::MemberRow> members_;
  std::vector<std::uint64_t> owners_;  // by unit
  host::GroupMeter meter_;
  host::GroupSizer sizer_;
  Result result_;
};

}  // namespace

Result run_loop(const Scenario& scenario, Rule rule, const offline::Subject& assignor,
                std::uint64_t seed, bool traces) {
  return Loop(scenario, assignor, seed).run(rule, traces);
}

}  // namespace muster::bench::autoscale
