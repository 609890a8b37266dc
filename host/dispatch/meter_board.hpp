// Where InspectGroups finds what the admin plane has measured of a group, and leaves word that
// somebody wants it. A group is measured only if somebody asks about it, or if it is autoscaled.
// Threads: [any].
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

class MeterBoard {
 public:
  // Beyond this, the group that was asked about least recently is dropped.
  static constexpr std::size_t max_groups = 300;
  // A group is measured for this long after it was last asked about.
  static constexpr std::int64_t interest_ms = 600'000;

  struct Wanted {
    std::string id;
    std::string type;
  };

  struct Autoscaled {
    std::string result;
    std::vector<std::string> topics;  // that the result may name
  };
  using AutoscaledGroups = std::map<std::string, Autoscaled, std::less<>>;

  // Until this is called, nobody measures, and ask() returns an empty text.
  void open(std::string first_result);
  // Returns the group's latest result, or else the first one.
  [[nodiscard]] std::string ask(std::string_view id, std::string_view type, std::int64_t now_ms);

  // In the order of their ids.
  [[nodiscard]] std::vector<Wanted> wanted(std::int64_t now_ms);
  void post(std::string_view id, std::string result);

  // These groups have a result even without members, or if the upstream coordinates them.
  void post_autoscaled(AutoscaledGroups all);
  [[nodiscard]] std::optional<Autoscaled> autoscaled(std::string_view id);

 private:
  struct Entry {
    std::string type;
    std::int64_t asked_ms = 0;
    std::string result;
  };

  std::mutex mutex_;  // guards the members below
  std::string first_result_;
  std::map<std::string, Entry, std::less<>> entries_;
  AutoscaledGroups autoscaled_;
};

}  // namespace muster::host
