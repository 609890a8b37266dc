// The group configs that belong to the coordinator, and that a simulation follows.
#pragma once

#include "author/offline/group.hpp"

namespace muster::host::simulation {

struct GroupConfigs {
  // Reads those of `options` that apply to the type. The error names the config.
  [[nodiscard]] static std::expected<GroupConfigs, std::string> read(
      offline::GroupType type, const offline::OptionTexts& options);
  // Of both group types.
  [[nodiscard]] static offline::Names names();

  std::int64_t period_ms = 10'000;
  std::int64_t heartbeat_ms = 5'000;
  std::int64_t successor_wait_ms = 0;
  bool joins_topics = false;
};

}  // namespace muster::host::simulation
