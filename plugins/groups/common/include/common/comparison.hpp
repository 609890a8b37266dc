// How an assignor's result differs from the assignment in its input. A unit is a partition or an
// active task, numbered as in the view. Any thread.
#pragma once

#include <base/busiest.hpp>
#include <common/group_settings.hpp>
#include <muster/sdk/shard.hpp>

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::base {
struct TopicBalances;
}

namespace muster::groups {

// It holds views into the result.
struct Comparison {
  // `from` and `to` are member indexes or MUSTER_NONE.
  struct Move {
    std::uint32_t unit;
    std::uint32_t from;
    std::uint32_t to;
  };
  struct Member {
    std::string_view id;
    std::string_view client_id;
    std::string_view instance_id;  // or empty
    std::string_view client_host;
    std::int32_t before = 0;  // units
    std::int32_t after = 0;
    std::int32_t standbys_before = 0;
    std::int32_t standbys_after = 0;
  };

  std::vector<Move> moves;  // ascending by unit
  std::vector<Member> members;
  std::int32_t unassigned = 0;
  std::span<const muster_str> topics;         // or sub-topologies
  std::span<const std::uint32_t> first_unit;  // by topic
  // Standbys that are configured and for which there is a process, but that the result lacks. It is
  // -1 for a group without tasks.
  std::int32_t standbys_missing = -1;
};

// The result must be a successful one of an assignor of this type.
Comparison compare(const GroupType& type, const sdk::TaskResult& result);

// Who has which unit in a result's input and in the result. The lists are sorted.
struct Holdings {
  std::vector<base::Holding> before;
  std::vector<base::Holding> after;
  std::vector<muster_load> loads;           // by unit, or empty
  std::vector<std::uint32_t> first_unit{};  // by topic
  std::vector<std::int32_t> subscribers{};  // by topic

  [[nodiscard]] base::Busiest busiest() const { return base::busiest_of(loads, before, after); }
  [[nodiscard]] std::vector<Comparison::Move> moves() const;
  // `topics` are the names of the result's topics or sub-topologies.
  [[nodiscard]] base::TopicBalances balances(std::span<const std::string> topics) const;
};

// It has the precondition of compare().
Holdings holdings_of(const GroupType& type, const sdk::TaskResult& result);

}  // namespace muster::groups
