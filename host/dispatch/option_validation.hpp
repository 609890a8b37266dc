// How the config protocol has plugins validate a group's options without blocking the shard.
#pragma once

#include "config/options.hpp"

#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace muster::host {

// Polls a validation. It returns nothing while that runs, and a result by its deadline.
using Validation = std::function<std::optional<std::expected<void, std::string>>()>;

// [any] Starts validating the change of a group's overrides.
using StartValidation = std::function<Validation(std::string_view group, const Overrides& before,
                                                 const Overrides& after)>;

}  // namespace muster::host
