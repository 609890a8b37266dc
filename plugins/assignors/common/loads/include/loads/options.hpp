// The options of `lag-aware`, which each group type has under its own names.
#pragma once

#include <muster/abi/assignor.h>
#include <loads/balancer.hpp>
#include <pools/options.hpp>

#include <array>
#include <cstdint>
#include <string_view>

namespace muster::lag_aware {

// The names are those of the host options.
struct OptionNames {
  const char* balance;
  const char* empty_stalled;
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
  static constexpr muster_option policy =
      sdk::string_option(Names.balance)
          .by_default("progress")
          .one_of("progress,rate")
          .doc(
              "What lag-aware evens out. With progress, it relieves members that are behind. With "
              "rate, it evens out the records per second, whether or not any member is behind.")
          .since("0.4.0");
  static constexpr muster_option empty_stalled =
      sdk::bool_option(Names.empty_stalled)
          .by_default("false")
          .doc(
              "Whether lag-aware takes everything from a member that has records but misses two "
              "commits while the others go on. Only for balancing by progress.")
          .since("0.4.0");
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
              "lagging members give up anything. Only for balancing by rate.")
          .since(Names.since);
  static constexpr muster_option lagging_tolerance =
      sdk::int_option(Names.lagging_tolerance)
          .by_default("10")
          .range("0", "100")
          .doc(
              "The tolerance for a member that is behind. Balancing by rate takes the general one "
              "if that is lower.")
          .since(Names.since);
  static constexpr muster_option acceptable_lag =
      sdk::int_option(Names.acceptable_lag)
          .by_default(Names.default_acceptable_lag)
          .range("0", "86400000")
          .doc(
              "The lag that is ignored. By progress, it is the age of the records when the member "
              "commits. By rate, it is time at the produce rate: keep it above the commit "
              "interval.")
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
  static constexpr std::uint32_t assignor_flags = MUSTER_ASSIGNOR_WANTS_PROGRESS;
  // With the further options of one group type.
  template <class... More>
  static constexpr auto options_with(const More&... more) {
    using pools::group_override;
    return std::array{policy,
                      group_override(policy),
                      empty_stalled,
                      group_override(empty_stalled),
                      moves,
                      group_override(moves),
                      tolerance,
                      group_override(tolerance),
                      lagging_tolerance,
                      group_override(lagging_tolerance),
                      acceptable_lag,
                      group_override(acceptable_lag),
                      catch_up,
                      group_override(catch_up),
                      more...};
  }

  Configured(const sdk::Host& host, const sdk::Options& values)
      : output_(host),
        policy_(values, pools::group_override(policy).name),
        empty_stalled_(values, pools::group_override(empty_stalled).name),
        moves_(values, pools::group_override(moves).name),
        tolerance_(values, pools::group_override(tolerance).name),
        lagging_tolerance_(values, pools::group_override(lagging_tolerance).name),
        acceptable_lag_(values, pools::group_override(acceptable_lag).name),
        catch_up_(values, pools::group_override(catch_up).name) {}

 protected:
  [[nodiscard]] Settings settings_of(std::string_view group) const {
    return {.by_rate = policy_(group) == "rate",
            .empties_stalled = empty_stalled_(group),
            .max_moves = moves_(group),
            .tolerance_percent = tolerance_(group),
            .lagging_tolerance_percent = lagging_tolerance_(group),
            .acceptable_lag_ms = acceptable_lag_(group),
            .catch_up_ms = catch_up_(group)};
  }

  [[nodiscard]] pools::Owners balance(const Input& input, const Settings& settings) const {
    return settings.by_rate ? balance_by_rate(input, settings)
                            : balance_by_progress(input, settings, output_);
  }

 private:
  sdk::RunOutput output_;
  sdk::StringOption policy_;
  sdk::BoolOption empty_stalled_;
  sdk::Int64Option moves_;
  sdk::Int64Option tolerance_;
  sdk::Int64Option lagging_tolerance_;
  sdk::Int64Option acceptable_lag_;
  sdk::Int64Option catch_up_;
};

}  // namespace muster::lag_aware
