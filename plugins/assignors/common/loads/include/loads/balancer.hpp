// The two policies of `lag-aware`. See docs/decisions/lag-aware.md.
#pragma once

#include <muster/sdk/partition_assignor.hpp>
#include <muster/sdk/run_output.hpp>

#include <base/member_names.hpp>
#include <pools/pools.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::lag_aware {

// A group's values of the options in options.hpp.
struct Settings {
  bool by_rate;
  bool empties_stalled;
  std::int64_t max_moves;
  std::int64_t tolerance_percent;
  std::int64_t lagging_tolerance_percent;
  std::int64_t acceptable_lag_ms;
  std::int64_t catch_up_ms;
};

// What it takes to move a partition or task. A welcome move brings it into its rack. A dear one
// takes it out of that or restores state, and needs a margin that is wider by half.
enum class Effort : std::uint8_t { welcome, cheap, dear, excluded };

// Each name leaves room for the rest of a reason.
std::vector<std::string> member_names(const auto& view) {
  constexpr std::size_t most = MUSTER_REASON_SIZE_MAX / 2;
  std::vector<base::MemberIdentity> identities;
  identities.reserve(view.member_count());
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    const std::string_view id = view.member_ids()[member];
    identities.push_back({id.substr(id.size() - std::min(id.size(), most)),
                          view.instance_id(member).value_or("").substr(0, most),
                          view.client_id(member).substr(0, most), view.client_host(member)});
  }
  return base::member_names(identities);
}

// A task counts as a partition here, and a sub-topology as a topic.
struct Input {
  std::uint32_t member_count = 0;
  std::span<const pools::Pool> pools;
  std::span<const muster_load> loads;  // by partition, or empty
  pools::Owners owners;
  std::vector<std::uint32_t> newcomers = {};  // they get their share although they own something
  // Without it, every move is cheap.
  std::function<Effort(std::uint32_t partition, std::uint32_t receiver)> effort = {};

  // The rest is for balancing by progress.
  std::span<const std::uint32_t> workers = {};    // by partition: who has it until its move is done
  std::vector<std::uint32_t> zones = {};          // by member, or empty: its rack, counted from 0
  std::vector<std::uint32_t> subscriptions = {};  // by member, or empty: a hash of its topics
  std::span<const std::uint32_t> topic_first = {};
  std::vector<std::string_view> topics = {};
  std::vector<std::string_view> member_keys = {};  // unique, and the same from run to run
  std::span<const muster_progress> progress = {};  // by partition, or empty
  sdk::Bytes memo = {};
  std::int64_t now_ms = 0;
  std::function<std::string(std::uint32_t member)> name_of = {};  // for the operator

  // Fills in what partition and task views have under the same names. `view` must outlive this.
  template <class View>
  void observe(const View& view, std::span<const std::uint32_t> first, sdk::Strings names) {
    topic_first = first;
    member_keys.reserve(member_count);
    for (std::size_t topic = 0; topic < names.size(); ++topic) topics.push_back(names[topic]);
    for (std::uint32_t member = 0; member < member_count; ++member) {
      member_keys.push_back(view.instance_id(member).value_or(view.member_ids()[member]));
    }
    // Most runs give no reason, and so need no name.
    name_of = [&view, all = std::vector<std::string>{}](std::uint32_t member) mutable {
      if (all.empty()) all = member_names(view);
      return all[member];
    };
    progress = view.progress();
    memo = view.memo();
    now_ms = view.now_ms();
  }
};

// Both start from the current assignment and take three steps:
//   1. Partitions without an owner go to the least loaded members, heaviest first.
//   2. Members that owned nothing take partitions from the most loaded ones.
//   3. Overloaded members give up partitions, within the budget of moves.

// A load is a part of what the member can do, and only a member that is behind is overloaded.
pools::Owners balance_by_progress(const Input& input, const Settings& settings,
                                  const sdk::RunOutput& output);

// A load is a number of records per second, and members may also swap partitions. Nothing is
// remembered between runs: step 3 needs a wide margin to start and a narrow one to continue.
pools::Owners balance_by_rate(const Input& input, const Settings& settings);

}  // namespace muster::lag_aware
