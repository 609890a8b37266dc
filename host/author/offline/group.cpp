#include "author/offline/group.hpp"

#include "config/name_list.hpp"

#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>
#include <base/ascii.hpp>
#include <base/stable_hash.hpp>

#include <algorithm>
#include <array>
#include <cassert>

namespace muster::host::offline {
namespace {

constexpr std::array<std::string_view, 3> type_names{"consumer", "share", "streams"};
constexpr std::array<std::string_view, 3> type_interfaces{
    MUSTER_IFACE_PARTITION_ASSIGNOR, MUSTER_IFACE_SHARE_ASSIGNOR, MUSTER_IFACE_TASK_ASSIGNOR};

std::optional<GroupType> type_among(const std::array<std::string_view, 3>& texts,
                                    std::string_view text) {
  const auto at = std::ranges::find(texts, text);
  if (at == texts.end()) return std::nullopt;
  return static_cast<GroupType>(at - texts.begin());
}

// Each function that returns bool returns whether the walk goes on.
class Walk {
 public:
  Walk(Group group, const RunStep& run) : group_(std::move(group)), run_(run) {}

  std::expected<void, std::string> all() {
    const std::vector<Step> steps = std::exchange(group_.steps, {});
    std::ranges::sort(group_.members, {}, &Member::id);
    if (!run_({Change::start}, group_)) return {};
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (take(steps[i])) continue;
      if (error_.empty()) break;
      return std::unexpected("step " + std::to_string(i + 1) + " (" +
                             Event{steps[i].change, steps[i].member.id}.text() + "): " + error_);
    }
    return {};
  }

 private:
  bool take(const Step& step) {
    if (step.change == Change::rebalance) return run_({Change::rebalance}, group_);
    if (step.change == Change::wait) {
      group_.now_ms += step.wait_ms;
      return run_({Change::wait}, group_);
    }
    if (step.change == Change::join) return join(step.member);
    if (step.change == Change::rolling_restart) {
      return std::ranges::all_of(ids(), [&](const std::string& id) { return restart(id); });
    }
    std::string id = step.member.id;
    while (!has(id) && successors_.contains(id)) id = successors_.at(id);
    if (!has(id)) return refuse("there is no such member; the members are: " + listed(ids()));
    if (id != step.member.id) successors_[step.member.id] = id;  // It shortens the next search.
    if (step.change == Change::restart) return restart(id);
    remove(id);
    return run_later({Change::leave, id});
  }

  bool run_later(const Event& event) {
    group_.now_ms += change_ms;
    return run_(event, group_);
  }

  bool join(Member member) {
    if (member.id.empty()) return refuse("a member needs an id");
    if (has(member.id)) return refuse("a member has this id already");
    if (member.instance_id &&
        std::ranges::count(group_.members, member.instance_id, &Member::instance_id) != 0) {
      return refuse("a member has this instance id already");
    }
    member.joined_ms = member.joined_ms.value_or(group_.now_ms + change_ms);
    group_.members.insert(place_of(member.id), member);
    return run_later({Change::join, member.id});
  }

  // A client chooses a new random id at each start, which changes its place among the members.
  bool restart(const std::string& id) {
    Member member = remove(id);
    member.client_id = member.client_id.value_or(id);
    if (group_.type == GroupType::streams) member.process = member.process.value_or(id);
    while (member.id == id || has(member.id)) member.id.insert(0, hash_digits(member.id, 4) + "-");
    successors_[id] = member.id;
    if (member.instance_id) {
      group_.members.insert(place_of(member.id), member);
      return run_later({Change::restart, id});
    }
    member.holds = {};
    member.joined_ms.reset();
    return run_later({Change::leave, id}) && join(std::move(member));
  }

  Member remove(const std::string& id) {
    const auto at = place_of(id);
    Member member = std::move(*at);
    group_.members.erase(at);
    return member;
  }

  std::vector<Member>::iterator place_of(const std::string& id) {
    return std::ranges::lower_bound(group_.members, id, {}, &Member::id);
  }
  [[nodiscard]] bool has(const std::string& id) const {
    return std::ranges::binary_search(group_.members, id, {}, &Member::id);
  }
  [[nodiscard]] Names ids() const {
    Names all(group_.members.size());
    std::ranges::transform(group_.members, all.begin(), &Member::id);
    return all;
  }
  bool refuse(std::string why) {
    error_ = std::move(why);
    return false;
  }

  static constexpr std::int64_t change_ms = 1000;

  Group group_;
  const RunStep& run_;
  std::map<std::string, std::string> successors_;  // the id after a restart, by the id before it
  std::string error_;
};

// The highest offset that any member reports for each task.
TaskOffsets latest_offsets(const Group& group) {
  TaskOffsets latest;
  for (const Member& member : group.members) {
    for (const TaskOffsets* reported : {&member.task_offsets, &member.task_end_offsets}) {
      for (const auto& [task, offset] : *reported) latest[task] = std::max(latest[task], offset);
    }
  }
  return latest;
}

}  // namespace

std::string to_string(GroupType type) {
  return std::string(type_names.at(static_cast<std::size_t>(type)));
}

std::optional<GroupType> type_named(std::string_view name) { return type_among(type_names, name); }

std::optional<GroupType> type_of_interface(std::string_view interface_id) {
  return type_among(type_interfaces, interface_id);
}

std::string_view interface_of(GroupType type) {
  return type_interfaces.at(static_cast<std::size_t>(type));
}

std::string units_name(GroupType type) {
  return type == GroupType::streams ? "tasks" : "partitions";
}

std::string hash_digits(std::string_view text, int count) {
  // The multiplication spreads the last bytes over the leading digits.
  const std::uint64_t hash = base::stable_hash(text) * 0x9E3779B97F4A7C15U;
  return base::hex_number(hash).substr(0, static_cast<std::size_t>(count));
}

std::string to_string(Change change) {
  constexpr std::array names{"start",   "rebalance",       "join", "leave",
                             "restart", "rolling-restart", "wait"};
  return names.at(static_cast<std::size_t>(change));
}

void TimedEvent::each_partition(std::uint32_t topic_size,
                                const std::function<void(std::uint32_t, double)>& visit) const {
  const std::size_t count = partitions.empty() ? topic_size : partitions.size();
  for (std::uint32_t i = 0; i < count; ++i) {
    visit(partitions.empty() ? i : static_cast<std::uint32_t>(partitions[i]),
          values.empty() ? 0 : values[values.size() == 1 ? 0 : i]);
  }
}

std::string Event::text() const { return to_string(change) + (member.empty() ? "" : " " + member); }

std::expected<void, std::string> walk(Group group, const RunStep& run) {
  return Walk(std::move(group), run).all();
}

void adopt(Group& group, std::vector<std::optional<Holdings>> holdings) {
  assert(holdings.size() == group.members.size());
  TaskOffsets latest = latest_offsets(group);
  for (std::size_t i = 0; i < holdings.size(); ++i) {
    Member& member = group.members[i];
    if (auto& given = holdings[i]) member.holds = std::move(*given);
    if (group.type != GroupType::streams) continue;
    for (const Units* role :
         {&member.holds.assigned, &member.holds.standby, &member.holds.warmup}) {
      for (const auto& [name, tasks] : *role) {
        if (!group.topics.at(name).stateful) continue;
        for (const std::int32_t number : tasks) {
          const std::pair task(name, number);
          member.task_offsets[task] = member.task_end_offsets[task] = latest[task];
        }
      }
    }
  }
}

std::set<const Names*> subscribed_lists(const std::vector<Member>& members) {
  std::set<const Names*> lists;
  for (const Member& member : members) lists.insert({member.topics.get(), member.matched.get()});
  lists.erase(nullptr);
  return lists;
}

}  // namespace muster::host::offline
