// Reads what a group request or its response says about a member, whatever the API. [pure]
#pragma once

#include <muster/protocol/layout.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/bytes.hpp"
#include "runtime/metadata.hpp"

namespace muster::host {

// Each is the first field of its kind, at any depth. The views point into the body.
struct MemberFields {
  static constexpr std::size_t max_assignment_bytes = 2000;

  std::optional<std::string_view> member;
  std::optional<std::int32_t> epoch;  // or the generation
  std::int16_t error = 0;
  std::string_view error_message;
  // Such as "orders 0 2; users 1", and cut off if it is long.
  std::optional<std::string> assignment;
};

// Reading ends where the body is malformed. `topics` names the topics of an assignment.
[[nodiscard]] MemberFields read_member_fields(const protocol::StructLayout& layout,
                                              std::int16_t version, Bytes body,
                                              const MetadataSnapshot& topics);

}  // namespace muster::host
