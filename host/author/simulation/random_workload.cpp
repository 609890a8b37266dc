// The workload `random`. docs/simulate.md lists what it draws.
#include "author/simulation/workload_draft.hpp"

#include <map>

namespace muster::host::simulation {
namespace {

class RandomWorkload {
 public:
  explicit RandomWorkload(WorkloadDraft& draft) : w_(draft) {}

  void draw() {
    draw_members();
    draw_topics();
    if (chance(0.25)) draw_deploy();
    for (int left = one_of({0, 1, 1, 1, 2, 2, 3}); left > 0; --left) draw_trouble();
    drop_events_of_absent_members();
  }

 private:
  using Kind = WorkloadDraft::Kind;
  enum class Trouble : std::uint8_t {
    slow,
    hot,
    pause,
    stop,
    limit,
    block,
    backlog,
    flood,
    growth
  };

  bool chance(double part) { return w_.dice.uniform() < part; }
  double between(double least, double most) {
    return WorkloadDraft::rounded(least + (most - least) * w_.dice.uniform());
  }
  std::int64_t seconds(std::int64_t least, std::int64_t most) {
    return least + w_.dice.below(static_cast<std::size_t>(most - least + 1));
  }
  template <class Value>
  Value one_of(std::initializer_list<Value> values) {
    return std::data(values)[w_.dice.below(values.size())];
  }
  offline::ColdTime cold_time() {
    const double cost = between(1.5, 3.5);
    return {cost, 1000 * seconds(10, 45)};
  }
  [[nodiscard]] double member_count() const { return static_cast<double>(w_.group.members.size()); }

  void draw_members() {
    offline::Member& model = w_.model;
    if (chance(0.4)) model.cold = cold_time();
    model.is_eager = chance(0.3);
    model.revoke_ms = one_of({0, 0, 0, 500, 2000});
    model.drops_work = chance(0.1);
    model.has_workers = chance(0.08);
    const bool is_java = !model.has_workers && chance(0.35);
    model.poll_records = is_java ? 500 : 0;
    w_.group.options["consumer.heartbeat.interval.ms"] = model.is_eager ? "3000"
                                                         : is_java      ? "250"
                                                                        : "5000";
    w_.commit_every(one_of({1, 5, 5, 5, 5, 5, 5, 15, 30, 60}));
    w_.set_members(one_of({2U, 3U, 4U, 4U, 6U, 6U, 8U, 12U}));
  }

  void draw_topics() {
    const double each = one_of({0.7, 1.0, 1.5, 2.0, 3.0, 4.0, 6.0, 6.0, 8.0});
    const int count = each < 3 ? 1 : one_of({1, 1, 2, 3});
    const auto size = static_cast<std::uint32_t>(std::ceil(each * member_count() / count));
    const double sigma = one_of({0.0, 0.3, 0.6, 0.9});
    const double demand = between(0.4, 0.85) * std::min<double>(member_count(), size * count);
    const offline::ColdTime cold = chance(0.1) ? cold_time() : offline::ColdTime();
    const std::int64_t file_ms = chance(0.04) ? 1000 * seconds(15, 60) : 0;
    // The members together are as fast with a worker for each partition as without.
    if (w_.model.has_workers) speed_ = WorkloadDraft::rounded(std::min(1 / each, 1.0));
    w_.model.speed = speed_;
    for (offline::Member& member : w_.group.members) member.speed = speed_;
    for (int number = 0; number < count; ++number) {
      const std::string name(1, static_cast<char>('a' + number));
      const double cost_ms = one_of({2.0, 10.0, 20.0, 20.0, 50.0});
      w_.topic(name, size, demand / count, cost_ms, sigma);
      for (double& rate : w_.rates(name)) rate = std::min(rate, 0.85 * speed_ * 1000 / cost_ms);
      offline::Topic& topic = w_.group.topics.at(name);
      topic.cold = cold;
      topic.file_ms = file_ms;
      topic.transaction_ms = chance(0.1) ? one_of({2'000, 10'000, 30'000}) : 0;
    }
    load_ = demand;
  }

  void draw_deploy() {
    const std::int64_t at = seconds(20, 100);
    if (chance(0.75)) {
      const std::int64_t gap = seconds(15, 45);
      return w_.restart_all(gap, one_of({-10, -10, 5, 10}), at);
    }
    const bool shrinks_again = chance(0.5);
    for (std::size_t n = 0; n <= w_.group.members.size() / 3; ++n) {
      const std::string id = "n" + std::to_string(n);
      w_.join(at, id);
      if (shrinks_again) w_.leave(at + 120, id);
    }
  }

  void draw_trouble() {
    const std::int64_t at = seconds(10, 120);
    const std::int64_t brief = at + seconds(10, 60);
    const std::int64_t end = chance(0.7) ? w_.seconds : at + seconds(30, 120);
    const std::size_t member = w_.dice.below(w_.group.members.size());
    const auto some = w_.some_partitions(1 + w_.dice.below((w_.rates().size() + 3) / 4));
    using enum Trouble;
    switch (one_of({slow, slow, slow, slow, hot, hot, hot, pause, stop, limit, block, backlog,
                    flood, growth})) {
      case slow:
        w_.set_speed(at, member, WorkloadDraft::rounded(speed_ * between(0.2, 0.6)));
        return w_.set_speed(end, member, speed_);
      case hot:
        w_.change(at, Kind::rates, some, 1,
                  between(0.25, 0.6) * 1000 / w_.group.topics.at("a").cost_ms.value_or(1));
        return w_.change(end, Kind::rates, some, 1);
      case pause:
        w_.add({at * 1000, Kind::hang, {w_.group.members[member].id}});
        return w_.set_speed(brief, member, speed_);
      case stop: w_.limit(at, {0}); return w_.limit(brief);
      case limit:
        w_.limit(at, {WorkloadDraft::rounded(load_ * between(0.5, 0.95))});
        return w_.limit(end);
      case block:
        w_.add({at * 1000, Kind::block, {}, "a", some, {}, offline::Block::partition});
        return w_.add({brief * 1000, Kind::block, {}, "a", some});
      case backlog: return w_.change(at, Kind::backlog, some, between(60, 300));
      case flood: return w_.change(at, Kind::backlog, {}, between(20, 120));
      case growth:
        w_.change(at, Kind::rates, {}, between(1.3, 2.2));
        return w_.change(end, Kind::rates, {}, 1);
    }
  }

  void drop_events_of_absent_members() {
    std::map<std::string, std::int64_t> left_ms;
    for (const offline::TimedEvent& event : w_.group.events) {
      if (event.kind == Kind::leave) left_ms[event.member.id] = event.at_ms;
    }
    std::erase_if(w_.group.events, [&](const offline::TimedEvent& event) {
      return (event.kind == Kind::hang || event.kind == Kind::speed) &&
             left_ms.contains(event.member.id) && left_ms[event.member.id] <= event.at_ms;
    });
  }

  WorkloadDraft& w_;
  double speed_ = 1;  // of a healthy member, or of each of its workers
  double load_ = 0;   // in members
};

}  // namespace

void shape_random(WorkloadDraft& draft) { RandomWorkload(draft).draw(); }

}  // namespace muster::host::simulation
