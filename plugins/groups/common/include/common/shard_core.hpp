// The shard callbacks that consumer, share and streams groups implement alike. [shard]
#pragma once

#include <common/digest.hpp>
#include <common/group_core.hpp>
#include <common/scheduler.hpp>

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

namespace muster::groups {

// `Shard` derives from this class and provides context() and on_group_timer(). To extend a
// callback, it declares one of the same name that calls this one.
template <class Shard, class Draft>
class ShardCore {
 public:
  void on_timer(std::string_view text, sdk::Decision& decision) const {
    const TimerKey key = parse_timer_key(text);
    edit(key.group, decision, [&](Draft& draft) { Shard::on_group_timer(draft, key, decision); });
  }
  // If the group is gone, the host refuses the request.
  void on_expired(std::uint64_t token, sdk::Decision& decision) const {
    if (const std::string* id = table().waiting_at(token)) {
      edit(*id, decision, [&](Draft& draft) { draft.answer(token); });
    }
  }
  void on_task(const sdk::Task& task, const sdk::TaskResult& result,
               sdk::Decision& decision) const {
    edit(parse_offload_key(task.key).group, decision,
         [&](Draft& draft) { Scheduler(draft).on_assignment(task, result); });
  }
  void export_group(std::string_view id, sdk::Decision& /*decision*/, sdk::RecordSink& out) const {
    records_of(id).emit(out);
  }

 protected:
  // Throws for an unknown group, which withdraws the task in task_input.
  [[nodiscard]] const auto& existing(std::string_view id) const {
    if (const auto* group = table().find(id)) return *group;
    throw sdk::Failure(MUSTER_UNAVAILABLE,
                       sdk::text("unknown ", self().context().settings.type().name, " group ", id));
  }
  // Calls change(Draft&) and emits the draft. Does nothing if the group does not exist.
  template <class Change>
  void edit(std::string_view id, sdk::Decision& decision, const Change& change) const {
    const auto context = self().context();
    const auto* group = context.state.find(id);
    if (group == nullptr) return;
    Draft draft(context, id, *group);
    change(draft);
    draft.emit(decision);
  }
  [[nodiscard]] std::set<std::string_view> groups_reading(sdk::TopicChanges changes) const {
    std::set<std::string_view> out;
    for (const sdk::TopicChange& change : changes) {
      if (const auto* ids = table().groups_by_topic().find(change.name)) {
        out.insert(ids->begin(), ids->end());
      }
    }
    return out;
  }
  // Adds the records of all groups, or the notes that GroupCore holds.
  void add_groups(Digest& digest, sdk::Digest part) const {
    for (const auto& [id, group] : table().groups()) {
      using Codec = typename std::remove_reference_t<decltype(*group)>::Codec;
      if (part == sdk::Digest::durable) {
        digest.add(records_of(id));
        continue;
      }
      digest.add(Codec::encode(id, group->notes));
      digest.add(Codec::encode(id, group->schedule));
      for (const auto& [token, waiting] : group->waiting) {
        digest.add(Codec::encode(id, WaitingNote<typename Draft::Waiting>{token, waiting}));
      }
    }
  }

 private:
  [[nodiscard]] const Shard& self() const { return static_cast<const Shard&>(*this); }
  [[nodiscard]] const auto& table() const { return self().context().state; }
  [[nodiscard]] auto records_of(std::string_view id) const {
    decltype(Draft::records) records(id);
    records.whole_group(existing(id));
    return records;
  }
};

}  // namespace muster::groups
