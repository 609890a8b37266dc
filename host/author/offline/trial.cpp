#include "author/offline/trial.hpp"

#include <algorithm>
#include <cassert>

namespace muster::host::offline {
namespace {

// An assignor that picks one of two results at random passes these once in 128 times.
constexpr std::size_t repeats_in_instance = 3;
constexpr std::size_t further_instances = 4;

struct Recorded {
  Call call;
  Placement placement;
  Memos memos;
};

// Names the first member that gets something else.
std::string difference(const Recorded& first, const Placement& second) {
  const auto& members = first.call.input->group().members;
  for (std::size_t role = 0; role < second.size(); ++role) {
    const NumberLists& lists = first.placement[role];
    const auto at = std::ranges::mismatch(lists, second[role]).in1;
    if (at != lists.end()) return members[static_cast<std::size_t>(at - lists.begin())].id;
  }
  return {};
}

std::optional<Finding> run_again(Runner& runner, const Recorded& first, const char* where) {
  auto second = runner.run(*first.call.input, first.call.memos);
  if (!second) {
    second.error().text += std::string(", when the input was repeated ") + where;
    return Finding{second.error(), first.call};
  }
  const bool is_placed_alike = second->placement == first.placement;
  if (is_placed_alike && std::ranges::equal(second->memos.own(), first.memos.own())) {
    return std::nullopt;
  }
  const std::string what = is_placed_alike ? "a different memo"
                                           : "member '" + difference(first, second->placement) +
                                                 "' a different assignment";
  return Finding{
      {Check::determinism, std::string("the same input, repeated ") + where + ", gave " + what},
      first.call};
}

std::optional<Finding> repeat_in_new_instances(const Subject& subject,
                                               const std::vector<Recorded>& all) {
  for (std::size_t instance = 0; instance < further_instances; ++instance) {
    Runner runner(subject);
    // Each goes backwards, and starts with another input.
    const std::size_t shift = instance * all.size() / further_instances;
    for (std::size_t i = all.size(); i-- > 0;) {
      if (auto found = run_again(runner, all[(i + shift) % all.size()], "in another instance")) {
        return found;
      }
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<Finding> run_trial(const Subject& subject, std::span<const Group> groups,
                                 Repeat repeat, const OnResult& on_result) {
  std::vector<Recorded> all;
  std::optional<Finding> found;
  auto runner = std::make_unique<Runner>(subject);
  for (std::size_t index = 0; index < groups.size() && !found; ++index) {
    Memos memos = first_memos(groups[index]);
    [[maybe_unused]] const auto walked = walk(groups[index], [&](const Event& event, Group& group) {
      // Only a call that is kept needs a copy of the group.
      const auto input = repeat == Repeat::yes ? std::make_shared<GroupView>(group)
                                               : std::make_shared<GroupView>(&group);
      const Call call{index, event, input, memos};
      auto returned = runner->run(*call.input, memos);
      if (!returned) {
        found = {returned.error(), {index, event, std::make_shared<GroupView>(group), memos}};
        return false;
      }
      const Effect effect = call.input->effect_of(returned->placement);
      if (on_result) on_result(call, effect, *returned);
      adopt(group, call.input->changed_holdings(effect.placement));
      memos = returned->memos;
      group.memo.assign(memos.own().begin(), memos.own().end());
      if (repeat == Repeat::yes) all.push_back({call, std::move(returned->placement), memos});
      return true;
    });
    assert(walked.has_value());
  }
  for (std::size_t i = 0; i < all.size() * repeats_in_instance && !found; ++i) {
    found = run_again(*runner, all[i / repeats_in_instance], "in the same instance");
  }
  runner.reset();
  return found ? found : repeat_in_new_instances(subject, all);
}

}  // namespace muster::host::offline
