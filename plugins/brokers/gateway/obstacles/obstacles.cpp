#include "obstacles/obstacles.hpp"

#include <utility>

namespace muster::gateway {

Obstacles::Obstacles(const sdk::Host& host) : host_(host) {
  for (std::size_t kind = 0; kind < kinds_.size(); ++kind) {
    const auto gauge = [&](std::string_view level) {
      return host.gauge("muster_gateway_obstacles",
                        "Obstacles on the upstream, each of which the log names",
                        sdk::text("kind=", kind_names[kind], ",level=", level));
    };
    kinds_[kind].warnings = gauge("warning");
    kinds_[kind].errors = gauge("error");
  }
}

void Obstacles::set(Kind kind, const ObstacleList& current) {
  const std::lock_guard lock(mutex_);
  OfKind& known = kinds_.at(std::to_underlying(kind));
  const auto before = std::exchange(known.by_text, {});
  // A scrape must not see a gauge at zero in between, which would reset an alert.
  int warnings = 0;
  int errors = 0;
  for (const Obstacle& obstacle : current) {
    if (!known.by_text.emplace(obstacle.text, obstacle).second) continue;
    const bool is_warning = obstacle.severity == Obstacle::Severity::warning;
    ++(is_warning ? warnings : errors);
    if (before.contains(obstacle.text)) continue;
    const std::string line = "obstacle: " + obstacle.place + obstacle.text;
    is_warning ? host_.warn(line) : host_.error(line);
  }
  for (const auto& [text, obstacle] : before) {
    --(obstacle.severity == Obstacle::Severity::warning ? warnings : errors);
    if (!known.by_text.contains(text)) host_.info("no longer seen: ", obstacle.place, text);
  }
  known.warnings.add(warnings);
  known.errors.add(errors);
}

std::string Obstacles::total() const {
  const std::lock_guard lock(mutex_);
  for (const OfKind& known : kinds_) {
    for (const auto& [text, obstacle] : known.by_text) {
      if (obstacle.severity == Obstacle::Severity::total) return obstacle.place + text;
    }
  }
  return {};
}

}  // namespace muster::gateway
