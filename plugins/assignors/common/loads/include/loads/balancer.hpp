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
  std::vector<std::string> member_names = {};      // for the operator
  std::span<const muster_progress> progress = {};  // by partition, or empty
  sdk::Bytes memo = {};
  std::int64_t now_ms = 0;

  // Fills in what partition and task views have under the same names.
  template <class View>
  void observe(const View& view, std::span<const std::uint32_t> first, sdk::Strings names) {
    topic_first = first;
    member_keys.reserve(member_count);
    std::vector<base::MemberIdentity> identities;
    identities.reserve(member_count);
    for (std::size_t topic = 0; topic < names.size(); ++topic) topics.push_back(names[topic]);
    for (std::uint32_t member = 0; member < member_count; ++member) {
      const auto instance = view.instance_id(member);
      const std::string_view id = view.member_ids()[member];
      member_keys.push_back(instance.value_or(id));
      // A name must leave room for the rest of a reason.
      constexpr std::size_t most = MUSTER_REASON_SIZE_MAX / 2;
      identities.push_back({id.substr(id.size() - std::min(id.size(), most)),
                            instance.value_or("").substr(0, most),
                            view.client_id(member).substr(0, most), view.client_host(member)});
    }
    member_names = base::member_names(identities);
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
