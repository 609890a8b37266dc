#include "author/simulation/traffic.hpp"

#include "author/simulation/dice.hpp"

namespace muster::host::simulation {

std::pair<std::int64_t, std::int64_t> first_backlog(const offline::Topic& topic,
                                                    std::uint32_t partition) {
  const auto of = [&](const auto& offsets) { return offsets.empty() ? -1 : offsets[partition]; };
  const std::int64_t committed = of(topic.committed_offsets);
  const std::int64_t end =
      of(topic.end_offsets) >= 0 ? of(topic.end_offsets) : std::max<std::int64_t>(committed, 0);
  return {committed < 0 ? end : std::min(committed, end), end};
}

Traffic::Traffic(const offline::Group& group, std::uint64_t seed, std::uint32_t seconds) {
  for (const auto& [name, topic] : group.topics) {
    first_units_[name] = size_;
    size_ += topic.size;
    for (std::uint32_t p = 0; p < topic.size; ++p) {
      const auto [first, end] = first_backlog(topic, p);
      units_.push_back({&name, &topic, p, std::max(stage_at(topic.transaction_ms), 1U), first});
      ends_.push_back(end);
    }
  }
  produce(group, seed, seconds);
}

void Traffic::produce(const offline::Group& group, std::uint64_t seed, std::uint32_t seconds) {
  using Kind = offline::TimedEvent::Kind;
  Dice dice("arrivals/" + group.id, seed);
  std::vector<double> rates;
  rates.reserve(size_);
  for (const Unit& unit : units_) rates.push_back(unit.topic->produce_rates[unit.number]);
  ends_.resize((std::size_t{seconds} + 1) * size_);
  auto event = group.events.begin();
  for (std::uint32_t second = 0; second < seconds; ++second) {
    std::int64_t* const ends = ends_.data() + (std::size_t{second} + 1) * size_;
    for (; event != group.events.end() && stage_at(event->at_ms) <= second; ++event) {
      if (event->kind != Kind::rates && event->kind != Kind::backlog) continue;
      const std::uint32_t first = unit_of(event->topic, 0);
      event->each_partition(units_[first].topic->size, [&](std::uint32_t p, double value) {
        if (event->kind == Kind::rates) rates[first + p] = value;
        if (event->kind == Kind::backlog) ends[first + p] += std::llround(value);
      });
    }
    for (std::uint32_t unit = 0; unit < size_; ++unit) {
      ends[unit] += end_offset(unit, second) + dice.poisson(rates[unit]);
    }
  }
}

std::uint32_t Traffic::unit_of(const std::string& topic, std::int32_t number) const {
  return first_units_.at(topic) + static_cast<std::uint32_t>(number);
}

std::int64_t Traffic::readable_end(std::uint32_t unit, std::uint32_t stage) const {
  const std::uint32_t length = units_[unit].transaction_seconds;
  return end_offset(unit, stage == 0 || length == 1 ? stage : stage - (stage - 1) % length);
}

std::int64_t Traffic::readable_since_ms(std::uint32_t unit, std::int64_t offset,
                                        std::uint32_t stage) const {
  const Unit& its = units_[unit];
  if (const std::int64_t end = end_offset(unit, 0); offset < end) {
    const double part =
        static_cast<double>(end - offset) / static_cast<double>(end - its.first_offset);
    return -std::llround(part * static_cast<double>(its.topic->ages_ms[its.number]));
  }
  std::uint32_t without = 0;  // a stage that lacks the record
  while (stage - without > 1) {
    const std::uint32_t middle = (without + stage) / 2;
    (end_offset(unit, middle) > offset ? stage : without) = middle;
  }
  const std::int64_t length = its.transaction_seconds;
  return (without + length - 1) / length * length * 1000;
}

}  // namespace muster::host::simulation
