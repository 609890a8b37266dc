// An obstacle is something about the upstream that keeps clients from working through Muster as
// they do directly. `muster check` prints obstacles, and a running gateway shows the current ones
// in its log, in a metric and in /readyz.
#pragma once

#include <array>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include <muster/sdk/host.hpp>

namespace muster::gateway {

struct Obstacle {
  enum class Severity : std::uint8_t {
    warning,  // It may harm clients, depending on their number and settings.
    error,    // It harms some clients, and fails the check.
    total,    // It is an error that leaves no group working, so the host is not ready.
  };

  Severity severity = Severity::warning;
  std::string text;     // the cause and the remedy, by which an obstacle is recognized
  std::string place{};  // a prefix that may change while the obstacle lasts
};

using ObstacleList = std::vector<Obstacle>;

// The obstacles of a running gateway. Any thread may call any function.
class Obstacles {
 public:
  enum class Kind : std::uint8_t {
    configs,
    connections,
    ports,
    quotas,
    rights,
    topic_ids,
    fronting,
    coordinators
  };

  explicit Obstacles(const sdk::Host& host);

  // Replaces all obstacles of one kind, and logs those that are new or gone.
  void set(Kind kind, const ObstacleList& current);
  // The text of a total obstacle, or an empty string.
  [[nodiscard]] std::string total() const;

 private:
  static constexpr std::array kind_names{"configs", "connections", "ports",    "quotas",
                                         "rights",  "topic_ids",   "fronting", "coordinators"};
  struct OfKind {
    sdk::Metric warnings, errors;
    std::map<std::string, Obstacle> by_text;
  };

  const sdk::Host host_;
  mutable std::mutex mutex_;  // guards `kinds_`
  std::array<OfKind, kind_names.size()> kinds_;
};

}  // namespace muster::gateway
