// The session timers that connections renew outside the shard (runtime/repeats.hpp). A timer keeps
// its old deadline until its repeat ends, and then gets that of the last heartbeat.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "runtime/group_directory.hpp"
#include "runtime/repeats.hpp"

namespace muster::host {

class GrantedRepeats {
 public:
  // Returns false once after each change, so that a busy shard does not grant in vain.
  bool is_quiet(std::uint32_t plugin) {
    if (plugin >= plugins_.size()) plugins_.resize(plugin + 1);
    return std::exchange(plugins_[plugin].is_quiet, true);
  }
  // Requires `is_quiet`, and that the timer has no repeat.
  void add(std::uint32_t plugin, std::string_view timer, std::shared_ptr<Repeat> repeat) {
    plugins_[plugin].by_timer.emplace(timer, std::move(repeat));
  }
  [[nodiscard]] std::uint32_t plugins() const {
    return static_cast<std::uint32_t>(plugins_.size());
  }

  // These two return the timer's true deadline, if it has a repeat.
  [[nodiscard]] std::optional<std::int64_t> deadline_of(std::uint32_t plugin,
                                                        std::string_view timer) const {
    if (!has_any(plugin)) return std::nullopt;
    const auto found = plugins_[plugin].by_timer.find(timer);
    if (found == plugins_[plugin].by_timer.end()) return std::nullopt;
    return found->second->heard_ms + found->second->timeout_ms;
  }
  std::optional<std::int64_t> end(std::uint32_t plugin, std::string_view timer) {
    if (!has_any(plugin)) return std::nullopt;
    ByTimer& by_timer = plugins_[plugin].by_timer;
    const auto found = by_timer.find(timer);
    if (found == by_timer.end()) return std::nullopt;
    return finish(*by_timer.extract(found).mapped());
  }
  // Calls renew(timer, deadline) for each.
  void end_all(std::uint32_t plugin, const auto& renew) {
    if (plugin < plugins_.size()) plugins_[plugin].is_quiet = false;
    if (!has_any(plugin)) return;
    for (const auto& [timer, repeat] : std::exchange(plugins_[plugin].by_timer, {})) {
      renew(timer, finish(*repeat));
    }
  }

 private:
  using ByTimer =
      std::unordered_map<std::string, std::shared_ptr<Repeat>, TextHash, std::equal_to<>>;
  struct OfPlugin {
    ByTimer by_timer;
    bool is_quiet = false;
  };

  static std::int64_t finish(Repeat& repeat) {
    return repeat.heard_ms.exchange(Repeat::ended) + repeat.timeout_ms;
  }
  [[nodiscard]] bool has_any(std::uint32_t plugin) const {
    return plugin < plugins_.size() && !plugins_[plugin].by_timer.empty();
  }

  std::vector<OfPlugin> plugins_;
};

}  // namespace muster::host
