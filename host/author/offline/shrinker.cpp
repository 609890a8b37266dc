#include "author/offline/shrinker.hpp"

#include "author/offline/group_file.hpp"

#include <algorithm>
#include <set>

namespace muster::host::offline {
namespace {

using Groups = std::vector<Group>;

// Removes references to topics and partitions that no longer exist.
void prune(Member& member, const std::map<std::string, Topic>& topics) {
  const auto size_of = [&](const std::string& name) {
    return topics.contains(name) ? static_cast<std::int32_t>(topics.at(name).size) : 0;
  };
  for (Subscription* names : {&member.topics, &member.matched}) {
    if (!*names) continue;
    Names kept = **names;
    if (std::erase_if(kept, [&](const std::string& name) { return size_of(name) == 0; }) != 0)
      *names = Subscription(std::move(kept));
  }
  for (Units* units : {&member.holds.assigned, &member.holds.standby, &member.holds.warmup}) {
    for (auto& entry : *units) {
      std::erase_if(entry.second, [&](std::int32_t p) { return p >= size_of(entry.first); });
    }
    std::erase_if(*units, [](const auto& entry) { return entry.second.empty(); });
  }
  for (TaskOffsets* offsets : {&member.task_offsets, &member.task_end_offsets}) {
    std::erase_if(*offsets,
                  [&](const auto& of) { return of.first.second >= size_of(of.first.first); });
  }
}

void prune(Group& group) {
  for (auto& entry : group.topics) {
    Topic& topic = entry.second;
    const auto cut = [&](auto& values) {
      if (values.size() > topic.size) values.resize(topic.size);
    };
    cut(topic.racks);
    cut(topic.leader_racks);
    cut(topic.committed_offsets);
    cut(topic.end_offsets);
    cut(topic.produce_rates);
    cut(topic.ages_ms);
    cut(topic.advanced_ms);
    cut(topic.commit_rates);
    for (auto* some : {&topic.unassignable, &topic.paused, &topic.age_at_least}) {
      std::erase_if(*some, [&](std::int32_t p) { return std::cmp_greater_equal(p, topic.size); });
    }
  }
  for (Member& member : group.members) prune(member, group.topics);
  for (Step& step : group.steps) prune(step.member, group.topics);
}

class Shrinker {
 public:
  Shrinker(Groups groups, Identities identities, const StillFails& fails)
      : groups_(std::move(groups)), identities_(identities), fails_(fails) {
    tried_.insert(write_group_file(groups_));
  }

  Groups run() {
    do {
      progressed_ = false;
      drop_runs([](Groups& all) -> Groups& { return all; });
      for (index_ = 0; index_ < groups_.size() && budget_ > 0; ++index_) shrink_group();
    } while (progressed_ && budget_ > 0);
    return std::move(groups_);
  }

 private:
  void shrink_group() {
    drop_runs([&](Groups& all) -> auto& { return all[index_].steps; });
    drop_runs([&](Groups& all) -> auto& { return all[index_].members; });
    drop_runs([&](Groups& all) -> auto& { return all[index_].topics; });
    for (const auto& entry : std::map(groups_[index_].topics)) {
      const auto size = [&](Groups& all) -> auto& {
        return all[index_].topics.at(entry.first).size;
      };
      for (std::uint32_t by = size(groups_) - 1; by > 0; by /= 2) {
        while (size(groups_) > by && attempt([&](Groups& all) { size(all) -= by; })) {
        }
      }
    }
    reset(&Topic::id, &Topic::leader_racks, &Topic::racks, &Topic::committed_offsets,
          &Topic::end_offsets, &Topic::produce_rates, &Topic::unassignable, &Topic::stateful,
          &Topic::source_topics, &Topic::age_at_least, &Topic::ages_ms, &Topic::advanced_ms,
          &Topic::commit_rates, &Topic::paused);
    reset(&Member::holds, &Member::task_offsets, &Member::task_end_offsets, &Member::matched,
          &Member::topics, &Member::rack, &Member::process, &Member::joined_ms);
    if (identities_ == Identities::shrink) {
      reset(&Member::instance_id, &Member::client_id, &Member::client_host, &Member::tags,
            &Member::user_data);
    }
    reset(&TaskSettings::num_standby_replicas, &TaskSettings::num_warmup_replicas,
          &TaskSettings::acceptable_recovery_lag, &TaskSettings::rack_aware_tags);
    attempt([&](Groups& all) { all[index_].id = Group().id; });
    attempt([&](Groups& all) { all[index_].now_ms = Group().now_ms; });
    attempt([&](Groups& all) { all[index_].memo.clear(); });
  }

  // Tries to remove ever shorter runs of the elements of the container that `of` selects.
  template <class Select>
  void drop_runs(const Select& of) {
    for (auto length = std::ssize(of(groups_)); length > 0; length /= 2) {
      for (std::ptrdiff_t from = 0; from + length <= std::ssize(of(groups_)) && budget_ > 0;) {
        const bool dropped = attempt([&](Groups& all) {
          const auto first = std::next(of(all).begin(), from);
          of(all).erase(first, std::next(first, length));
        });
        if (!dropped) from += length;
      }
    }
  }

  // The objects of the current group that have the field.
  template <class Value>
  std::vector<Topic*> owners(Groups& all, Value Topic::* /*field*/) const {
    std::vector<Topic*> found;
    for (auto& [name, topic] : all[index_].topics) found.push_back(&topic);
    return found;
  }
  template <class Value>
  std::vector<Member*> owners(Groups& all, Value Member::* /*field*/) const {
    std::vector<Member*> found;
    for (Member& member : all[index_].members) found.push_back(&member);
    for (Step& step : all[index_].steps) found.push_back(&step.member);
    return found;
  }
  template <class Value>
  std::vector<TaskSettings*> owners(Groups& all, Value TaskSettings::* /*field*/) const {
    return {&all[index_].settings};
  }

  // Tries the default of each field: in all its owners at once, and failing that one by one.
  template <class Owner, class... Values>
  void reset(Values Owner::*... fields) {
    const auto reset_one = [&](auto field) {
      const Owner defaults{};
      const bool in_all = attempt([&](Groups& all) {
        for (Owner* owner : owners(all, field)) owner->*field = defaults.*field;
      });
      for (std::size_t i = 0; !in_all && i < owners(groups_, field).size(); ++i) {
        if (owners(groups_, field)[i]->*field == defaults.*field) continue;
        attempt([&](Groups& all) { owners(all, field)[i]->*field = defaults.*field; });
      }
    };
    (reset_one(fields), ...);
  }

  // Keeps the edit if the result is new, can be read back and still fails.
  bool attempt(const std::function<void(Groups&)>& edit) {
    if (budget_ <= 0) return false;
    Groups edited = groups_;
    edit(edited);
    for (Group& group : edited) prune(group);
    const std::string text = write_group_file(edited);
    if (!tried_.insert(text).second) return false;
    budget_ -= 1 + std::ssize(text) / bytes_per_budget;
    auto read = read_group_file(text, GroupType::consumer);
    if (!read || !fails_(*read)) return false;
    groups_ = std::move(*read);
    progressed_ = true;
    return true;
  }

  static constexpr std::ptrdiff_t bytes_per_budget = 10'000;

  Groups groups_;
  Identities identities_;
  const StillFails& fails_;
  std::set<std::string> tried_;
  std::size_t index_ = 0;        // of the group that is being shrunk
  std::ptrdiff_t budget_ = 400;  // attempts, of which large ones count as several
  bool progressed_ = false;
};

}  // namespace

std::vector<Group> shrink(std::vector<Group> groups, Identities identities,
                          const StillFails& fails) {
  return Shrinker(std::move(groups), identities, fails).run();
}

}  // namespace muster::host::offline
