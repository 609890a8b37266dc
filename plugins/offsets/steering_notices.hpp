// Tells a group's steering what only the offsets plugins see, with SteerGroup requests whose
// replies do not matter. It is not state. [shard]
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <muster/sdk/decision.hpp>
#include <muster/sdk/request.hpp>

#include "call_tokens.hpp"
#include "checks.hpp"
#include "unfetched_resets.hpp"

namespace muster::offsets {

class SteeringNotices {
 public:
  static bool is_own(std::uint64_t token) { return token >= first_notice_token; }
  // Whether the sender is an operator's tool, whose commit is a reset and will not be repeated.
  static bool is_tool(const sdk::Request& request);

  void deleted(std::string_view group, sdk::Decision& out);
  // At most one notice a minute is sent for each group and API.
  void committed_without_member(std::string_view group, const Caller& caller, sdk::Decision& out);

  UnfetchedResets resets;  // It is here so that `deleted` can clear a group.

 private:
  std::uint64_t next_token_ = first_notice_token;
  std::int64_t minute_ = 0;
  std::set<std::pair<std::string, bool>> told_;  // in that minute; true for a transaction
};

}  // namespace muster::offsets
