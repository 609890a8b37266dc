// Kafka error codes as the host's refusals use them. [pure]
#pragma once

#include <cstdint>
#include <string>

#include <muster/protocol/error_name.hpp>

namespace muster::host {

using protocol::Error;
using protocol::error_name;

constexpr std::int16_t code_of(Error error) { return static_cast<std::int16_t>(error); }

}  // namespace muster::host
