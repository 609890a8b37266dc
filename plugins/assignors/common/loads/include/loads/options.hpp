// The options of `lag-aware`, which each group type has under its own names.
#pragma once

#include <muster/abi/assignor.h>
#include <loads/balancer.hpp>
#include <pools/options.hpp>

#include <cstdint>
#include <string_view>

namespace muster::lag_aware {

// The names are those of the host options.
struct OptionNames {
  const char* max_moves;
  const char* tolerance;
  const char* lagging_tolerance;
  const char* acceptable_lag;
  const char* catch_up;
  const char* default_acceptable_lag;
  const char* since;
};

// The base class of an assignor.
template <const OptionNames& Names>
class Configured {
  static constexpr muster_option moves =
      sdk::int_option(Names.max_moves)
          .by_default("10")
          .range("0", "100000")
          .doc(
              "The most partitions or tasks that one run of lag-aware moves, apart from those for "
              "members that join or leave.")
          .since(Names.since);
  static constexpr muster_option tolerance =
      sdk::int_option(Names.tolerance)
          .by_default("33")
          .range("0", "100")
          .doc(
              "How far below a member's load the receiver must stay for a move. At 100, only "
              "lagging members give up anything.")
          .since(Names.since);
  static constexpr muster_option lagging_tolerance =
      sdk::int_option(Names.lagging_tolerance)
          .by_default("10")
          .range("0", "100")
          .doc("The tolerance for a lagging member, if it is lower than the general one.")
          .since(Names.since);
  static constexpr muster_option acceptable_lag =
      sdk::int_option(Names.acceptable_lag)
          .by_default(Names.default_acceptable_lag)
          .range("0", "86400000")
          .doc(
              "The lag that is ignored, as time at the produce rate. Keep it above the members' "
              "commit interval.")
          .since(Names.since);
  static constexpr muster_option catch_up =
      sdk::int_option(Names.catch_up)
          .by_default("60000")
          .range("1", "86400000")
          .doc(
              "The time in which a backlog should be consumed. A lower value gives lag more weight "
              "against the produce rate.")
          .since(Names.since);

 public:
  static constexpr std::uint32_t assignor_flags = MUSTER_ASSIGNOR_WANTS_LOADS;
  static constexpr muster_option options[] = {moves,
                                              pools::group_override(moves),
                                              tolerance,
                                              pools::group_override(tolerance),
                                              lagging_tolerance,
                                              pools::group_override(lagging_tolerance),
                                              acceptable_lag,
                                              pools::group_override(acceptable_lag),
                                              catch_up,
                                              pools::group_override(catch_up)};

  Configured(const sdk::Host& /*host*/, const sdk::Options& values)
      : moves_(values, pools::group_override(moves).name),
        tolerance_(values, pools::group_override(tolerance).name),
        lagging_tolerance_(values, pools::group_override(lagging_tolerance).name),
        acceptable_lag_(values, pools::group_override(acceptable_lag).name),
        catch_up_(values, pools::group_override(catch_up).name) {}

 protected:
  [[nodiscard]] Settings settings_of(std::string_view group) const {
    return {.max_moves = moves_(group),
            .tolerance_percent = tolerance_(group),
            .lagging_tolerance_percent = lagging_tolerance_(group),
            .acceptable_lag_ms = acceptable_lag_(group),
            .catch_up_ms = catch_up_(group)};
  }

 private:
  sdk::Int64Option moves_;
  sdk::Int64Option tolerance_;
  sdk::Int64Option lagging_tolerance_;
  sdk::Int64Option acceptable_lag_;
  sdk::Int64Option catch_up_;
};

}  // namespace muster::lag_aware
