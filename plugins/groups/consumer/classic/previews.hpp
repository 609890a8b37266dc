// Dry runs and shadow runs for a classic consumer group, whose leader still assigns. [shard]
//
// The assignor gets a copy of the group as a conversion would make it. Only a stable group is
// copied, because the export answers the requests that wait in a rebalancing one.
#pragma once

#include <common/assignor_requests.hpp>

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "classic/upgrade.hpp"
#include "context.hpp"
#include "refusal.hpp"

namespace muster::consumer {

// No group depends on the copies, so they are not state.
class ClassicPreviews {
 public:
  explicit ClassicPreviews(groups::PreviewMemory& memory) : memory_(memory) {}

  // Returns false, without deciding, unless the request asks for a preview of a classic consumer
  // group or for the result of its shadow.
  bool decide(const Context& context, const sdk::Request& request, sdk::Decision& decision);
  // Does nothing unless the group is a stable classic consumer group with a shadow assignor.
  void start_shadow(const Context& context, std::string_view id, sdk::Decision& decision);
  // Starts the first period of each classic group's periodic shadow, after a load or a reload.
  static void start_shadow_periods(const Context& context, sdk::Decision& decision);
  // Timer::shadow of a group that this protocol does not own.
  void on_shadow_period(const Context& context, std::string_view id, sdk::Decision& decision);
  // The copy that the task runs on, or null if it is not a task of this class.
  [[nodiscard]] const Group* group_of(const sdk::Task& task) const;
  // Returns false if it is not a task of this class.
  bool on_task(const Context& context, const sdk::Task& task, const sdk::TaskResult& result,
               sdk::Decision& decision);

 private:
  struct Copy {
    std::unique_ptr<Upgraded> upgraded;
    std::string obstacle{};     // why the group cannot follow a server-side assignor
    std::string kind{};         // of the newest shadow run
    std::int64_t since_ms = 0;  // when that started
  };

  static std::expected<Copy, Refusal> copy_of(const Context& context, std::string_view id,
                                              std::string_view state);
  std::optional<Refusal> start_dry_run(const Context& context, const sdk::Request& request,
                                       std::string_view state, sdk::Decision& decision);

  groups::PreviewMemory& memory_;
  std::map<std::string, Copy, std::less<>> copies_;  // of the runs in flight, by offload key
};

}  // namespace muster::consumer
