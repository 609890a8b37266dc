// A member id keeps the instance id that it first joined with. Otherwise a member could take the
// place of another static member, and its own partitions or tasks would count as free.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <common/refusal.hpp>
#include <muster/sdk/text.hpp>

namespace muster::groups {

// For the join of a member that is already in the group, where it has the instance id `known`.
inline std::optional<Refusal> check_same_instance(std::string_view member_id,
                                                  std::optional<std::string_view> known,
                                                  std::string_view given) {
  if (known == given) return std::nullopt;
  return Refusal{protocol::Error::invalid_request,
                 sdk::text("Member ", member_id, " cannot join with instance id ", given,
                           " because it is in the group ",
                           known ? sdk::text("with instance id ", *known) : "without one", ".")};
}

}  // namespace muster::groups
