// The changes that one decision makes to one group. Nothing takes effect before emit(), so a
// request that is refused halfway leaves no trace. [shard]
#pragma once

#include <common/draft_core.hpp>
#include <common/group_core.hpp>
#include <common/history.hpp>
#include <common/member_tags.hpp>
#include <common/partition_view.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

namespace muster::groups {

template <class Context, class Group, class Records>
class GroupDraft : public DraftCore {
 public:
  using Target = typename Group::Target;
  using Waiting = typename Group::Waiting;

  GroupDraft(const Context& of, std::string_view id, const Group& before)
      : DraftCore(of, of.settings, id, static_cast<const AssignmentState&>(before)),
        context(of),
        group(before),
        notes(before.notes),
        records(group_id) {}

  const Context& context;
  const Group& group;            // as replayed
  decltype(Group::notes) notes;  // as they will be
  Records records;

  [[nodiscard]] std::size_t member_count() const override { return group.members().size(); }
  [[nodiscard]] bool is_assignable() const override { return !group.members().empty(); }
  [[nodiscard]] bool may_describe_topics(const sdk::Principal& who) const override {
    const auto sees = [&](std::string_view topic) {
      return context.host.allowed(who, sdk::Operation::describe, sdk::Resource::topic, topic);
    };
    if constexpr (requires { group.subscribed_topics(); }) {
      return std::ranges::all_of(group.subscribed_topics().counts(),
                                 [&](const auto& topic) { return sees(topic.first); });
    } else {
      return !group.topology || std::ranges::all_of(named_topics(*group.topology), sees);
    }
  }
  [[nodiscard]] const Steering& steering() const final {
    return context.state.steering().of(group_id);
  }
  [[nodiscard]] std::vector<SteeredMember> steered_members() const final {
    std::vector<SteeredMember> out;
    out.reserve(group.members().size());
    for (const auto& [id, member] : group.members()) {
      out.push_back({id, names_in(member), member.current.epoch < 0});
    }
    return out;
  }
  [[nodiscard]] std::vector<NamedPartition> unassigned() const override {
    if constexpr (requires { group.subscribed_topics(); }) {
      const sdk::Metadata topics = context.metadata();
      std::size_t subscribed = 0;
      for (const auto& [name, count] : group.subscribed_topics().counts()) {
        if (const auto topic = topics.by_name(name)) subscribed += topic->partition_count();
      }
      std::size_t assigned = 0;
      for (const auto& [id, target] : group.targets()) assigned += target.size();
      if (assigned == subscribed && group.assignment_epoch == epoch()) return {};
      Partitions all;
      for (const auto& [id, target] : group.targets()) {
        all.insert(all.end(), target.begin(), target.end());
      }
      normalise(all);
      std::vector<NamedPartition> out;
      for (const auto& [name, count] : group.subscribed_topics().counts()) {
        const auto topic = topics.by_name(name);
        for (std::int32_t i = 0; topic && std::cmp_less(i, topic->partition_count()); ++i) {
          if (!std::ranges::binary_search(all, TopicPartition{TopicId::of(topic->id()), i})) {
            out.push_back({name, i});
          }
        }
      }
      return out;
    } else {
      return {};
    }
  }
  // The member's target, including an assignment that this decision stores.
  [[nodiscard]] const Target& target_of(std::string_view member_id) const {
    const auto changed = new_targets_.find(member_id);
    return changed == new_targets_.end() ? group.target_of(member_id) : changed->second;
  }

  // Another protocol has an empty group of this id, which emit() removes first.
  void take_over(const sdk::GroupOwner& owner) { taken_over_ = owner; }
  void note(NoteBytes bytes) { more_notes_.push_back(std::move(bytes)); }

  void park(std::uint64_t token, std::uint32_t deadline_ms, Waiting waiting) {
    effects.park(token, deadline_ms);
    context.settings.timing().parked(group_id);
    note_waiting(token, std::move(waiting));
  }
  // The member has sent a newer heartbeat, so its parked ones must change nothing.
  void overtake_waiting(std::string_view member_id) {
    for (const auto& [token, waiting] : group.waiting) {
      if (!waiting.is_newest_of(member_id)) continue;
      Waiting overtaken = waiting;
      overtaken.member_epoch = overtaken_epoch;
      note_waiting(token, std::move(overtaken));
    }
  }
  void complete(std::uint64_t token, protocol::Buffer body) {
    effects.complete(token, std::move(body));
    note_waiting(token, std::nullopt);
  }
  // Reconciles the member of a parked heartbeat and completes the request.
  virtual void answer(std::uint64_t token) = 0;

  // Tells the host of the connection of a member whose session this decision renews.
  void heard(std::string_view member_id, bool is_static) const {
    const MemberTiming& timing = context.settings.timing();
    if (!timing.watches_connections(group_id, is_static)) return;
    timing.heard({group_id, to_text(TimerKey{Timer::session, group_id, member_id}),
                  member_count() + (group.find_member(member_id) == nullptr ? 1 : 0), is_static});
  }

  void log_expulsion(std::string_view member, std::string_view cause) const final {
    context.settings.expulsions().add(
        context.host, {group_id, member, group.find_member(member)->current.epoch, epoch(), cause});
  }
  void note_removal(std::string_view member, std::string_view cause) const final {
    log_expulsion(member, cause);
    const auto& removed = *group.find_member(member);
    if (removed.current.epoch < 0) return;
    const pools::MemberNames names = names_in(removed);
    RemovedReader reader{group_id,
                         std::string(member),
                         std::string(names.instance_id),
                         std::string(names.client_id),
                         std::string(names.host),
                         std::string(cause),
                         {},
                         context.monotonic_ms()};
    for (const NamedPartition& at : held_by(member)) {
      reader.partitions[std::string(at.topic)].push_back(at.partition);
    }
    if (!reader.partitions.empty()) context.settings.expulsions().remember(std::move(reader));
  }
  // An admin client removes a member with the same request by which a classic one leaves.
  void log_leaves(const auto& members) const {
    constexpr std::string_view cause = "a LeaveGroup names it";
    for (const std::string_view member : members) {
      const bool may_have_left = classic_of(*group.find_member(member)) != nullptr;
      may_have_left ? log_expulsion(member, cause) : note_removal(member, cause);
    }
  }
  // Returns whether the caller must remove the member whose timer fired. A parked heartbeat may
  // report what the timer waits for, so it postpones any timeout but the session's.
  bool times_out(const TimerKey& key, std::string_view reason) {
    const auto is_its = [&](const auto& entry) { return entry.second.is_newest_of(key.member); };
    if (key.timer != Timer::session && std::ranges::any_of(group.waiting, is_its)) {
      start_timer(key.timer, key.member, std::max(context.settings.assignor_wait_ms(), 1U));
      return false;
    }
    if (const auto marked_ms = remaining_ms(Timer::behind, key.member)) {
      cancel_timer(Timer::behind, key.member);
      if (key.timer == Timer::session &&
          *marked_ms <= context.settings.session_timeout_ms(group_id))
        reason = "it kept sending an outdated epoch, so it receives no responses";
    }
    if (has_disconnected()) reason = disconnect_detail;
    note_removal(key.member, reason);
    expired_ = key.timer;
    return true;
  }

  // `member` is the first of the `count` members for which the epoch was bumped.
  void explain_removal(std::string_view member, std::size_t count = 1, Cause cause = Cause::leave) {
    const Cause timed_out = has_disconnected() ? Cause::disconnect : Cause::timeout;
    explain(expired_ ? timed_out : cause, member);
    if (expired_) next.schedule.pending.expired = *expired_;
    const auto& metadata = group.find_member(member)->metadata;
    if constexpr (requires { metadata.client_id; }) {
      next.schedule.pending.client_id = metadata.client_id;
    } else if (metadata) {
      next.schedule.pending.client_id = metadata->client_id;
    }
    if (count != group.members().size()) return;
    GroupHistory(context.host, context.settings.type(), group_id)
        .add_emptied(epoch(), next.schedule.pending);
  }

  void emit(sdk::Decision& decision) const {
    if (taken_over_ && taken_over_->remove(group_id) != 0) {
      throw sdk::Failure(
          MUSTER_INTERNAL,
          sdk::text("group ", group_id, " could not be removed from its previous protocol"));
    }
    records.emit(decision);
    if (notes != group.notes) groups::emit(decision, Codec::encode(group_id, notes));
    if (next.schedule != group.schedule) {
      groups::emit(decision, Codec::encode(group_id, next.schedule));
    }
    for (const NoteBytes& bytes : more_notes_) groups::emit(decision, bytes);
    effects.emit(decision, epoch());
    if (!records.entries().empty()) context.settings.timing().sessions().changed(group_id);
    if (!records.entries().empty() && (has_reset(steering()) || !steering().drains.empty() ||
                                       steering().was_classic || !steering().unowned.empty())) {
      // A review walks all members, so in a large group it waits for a pause in the changes.
      decision.timer(to_text(TimerKey{Timer::steer, group_id, {}}),
                     static_cast<std::uint32_t>(member_count() / 100));
    }
    // Whether the group has settled is known only after replay. One timer serves many changes.
    if (!records.entries().empty() && assignment_epoch() == epoch() &&
        sdk::History(context.host).is_kept()) {
      decision.timer(to_text(TimerKey{Timer::settle, group_id, {}}), 0);
    }
  }

 protected:
  [[nodiscard]] std::uint64_t incarnation() const final {
    return context.state.incarnation_of(group_id);
  }
  // The member that gets the result for a member of the view: itself or its static replacement,
  // unless that has its own result or other tags. Empty if there is none.
  template <class View>
  [[nodiscard]] std::string_view recipient(const View& view, std::uint32_t member) const {
    const std::string_view id = present_id(view, member);
    if (id.empty() || id == view.member_ids()[member]) return id;
    if (std::ranges::binary_search(view.member_ids().raw(), id, {}, sdk::to_view)) return {};
    return has_tags_of(view, member, *group.find_member(id)) ? id : std::string_view();
  }
  // Writes the target of a recipient(), if there is one and the target differs.
  void set_target(std::string_view member_id, Target target) {
    const auto before = group.targets().find(member_id);
    if (member_id.empty() || (before != group.targets().end() && before->second == target)) return;
    records.target(member_id, target);
    new_targets_.emplace(member_id, std::move(target));
  }
  // The members with a target that get no result from this view, because they were drained.
  template <class View>
  [[nodiscard]] std::vector<std::string_view> left_out_of(const View& view) const {
    std::vector<std::string_view> out;
    if (std::ranges::equal(view.member_ids().raw(), group.members(), {}, sdk::to_view,
                           [](const auto& entry) { return std::string_view(entry.first); })) {
      return out;
    }
    std::unordered_set<std::string_view> served;
    for (std::uint32_t member = 0; member < view.member_count(); ++member) {
      served.insert(recipient(view, member));
    }
    for (const auto& [id, target] : group.targets()) {
      if (!target.empty() && !served.contains(id)) out.push_back(id);
    }
    return out;
  }
  [[nodiscard]] bool has_new_targets() const override { return !new_targets_.empty(); }

 private:
  using Codec = typename Group::Codec;

  static pools::MemberNames names_in(const auto& member) {
    if constexpr (requires { member.metadata.client_id; }) {
      return names_of(member.metadata);
    } else {
      return member.metadata ? names_of(*member.metadata) : pools::MemberNames{};
    }
  }
  [[nodiscard]] bool has_disconnected() const {
    return context.settings.timing().sessions().has_disconnected();
  }

  template <class View>
  [[nodiscard]] bool has_tags_of(const View& view, std::uint32_t member,
                                 const auto& replacement) const {
    const pools::MemberNames now = names_in(replacement);
    const MemberTags tags(context.settings.member_tags(group_id));
    const Tags given = tags.of(now);
    if constexpr (requires { replacement.metadata->client_tags; }) {
      const auto is_seen = [&](const auto& tag) {
        return given.contains(tag.first) || view.tag(member, tag.first) == tag.second;
      };
      if (replacement.metadata && !std::ranges::all_of(replacement.metadata->client_tags, is_seen))
        return false;
    }
    return given == tags.of({now.instance_id, view.client_id(member), view.client_host(member)});
  }
  template <class View>
  [[nodiscard]] std::string_view present_id(const View& view, std::uint32_t member) const {
    const std::string_view id = view.member_ids()[member];
    if (group.find_member(id) != nullptr) return id;
    if constexpr (requires { view.instance_id(member); }) {
      const auto instance = view.instance_id(member);
      if (const std::string* holder = instance ? group.static_member(*instance) : nullptr) {
        return *holder;
      }
    }
    return {};
  }
  void note_waiting(std::uint64_t token, std::optional<Waiting> waiting) {
    note(Codec::encode(group_id, WaitingNote<Waiting>{token, std::move(waiting)}));
  }
  [[nodiscard]] bool is_reconciled() const override { return group.is_reconciled(); }
  [[nodiscard]] std::uint64_t leader_racks_hash() const override {
    if constexpr (requires { group.subscribed_topics(); }) {
      return hash_of_leader_racks(group.subscribed_topics(), context.metadata());
    }
    return 0;
  }
  void write_target_metadata() override {
    records.target_metadata(next.assignment_epoch, next.assignment_timestamp_ms, next.made_by);
  }
  void release_waiting(std::int32_t up_to_epoch) override {
    for (const auto& [token, waiting] : group.waiting) {
      if (waiting.wanted_epoch <= up_to_epoch) answer(token);
    }
  }

  std::optional<sdk::GroupOwner> taken_over_;
  std::optional<Timer> expired_;
  std::vector<NoteBytes> more_notes_;
  std::unordered_map<std::string_view, Target> new_targets_;
};

}  // namespace muster::groups
