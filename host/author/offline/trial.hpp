// Takes an assignor through groups and their steps. `muster assign` and `muster plugin check` both
// use it, so that one reproduces what the other finds.
#pragma once

#include "author/offline/runner.hpp"

namespace muster::host::offline {

// One call of the assignor.
struct Call {
  std::size_t group = 0;  // an index into the groups of the trial
  Event event;
  std::shared_ptr<const GroupView> input;
  Memos memos = {};  // that the previous call for the group has left
};

struct Finding {
  Fault fault;
  Call call;
};

enum class Repeat : std::uint8_t { no, yes };
// It must not keep the call's input.
using OnResult = std::function<void(const Call&, const Effect&, const Returned&)>;

// Runs the groups in order in one new instance, and returns the first fault. With Repeat::yes it
// then passes every input again: to the same instance, and in other orders to new ones.
// The steps must be possible.
[[nodiscard]] std::optional<Finding> run_trial(const Subject& subject,
                                               std::span<const Group> groups, Repeat repeat,
                                               const OnResult& on_result = {});

}  // namespace muster::host::offline
