// What steering needs from a group of any type. Every view is valid until the callback returns.
// [shard]
#pragma once

#include <common/steering/state.hpp>
#include <common/topic_names.hpp>
#include <pools/member_patterns.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::groups {

struct SteeredMember {
  std::string_view id;
  pools::MemberNames names;
  bool has_left = false;  // a static member that may come back
};

struct NamedPartition {
  std::string_view topic;
  std::int32_t partition = 0;
};

// Leaves out the partitions of deleted topics.
inline std::vector<NamedPartition> name_partitions(const sdk::Metadata& topics,
                                                   const Partitions& partitions) {
  std::vector<NamedPartition> result;
  for (const TopicPartition& at : partitions) {
    const auto topic = topics.by_id(at.topic.as<sdk::Uuid>());
    if (topic) result.push_back({topic->name(), at.partition});
  }
  return result;
}

// Members with equal keys subscribe to the same topics. It has their shared list of names, and
// their regular expression.
using SubscriptionKey = std::pair<const TopicNames*, std::string_view>;

class Steerable {
 public:
  virtual ~Steerable() = default;

  // In the order of their ids.
  [[nodiscard]] virtual std::vector<SteeredMember> steered_members() const = 0;
  // The default is for a type whose members all read the same topics.
  [[nodiscard]] virtual SubscriptionKey subscription_of(std::string_view /*member*/) const {
    return {};
  }
  // The topics that the member subscribes to. Call it once for each subscription, not each member.
  [[nodiscard]] virtual std::vector<std::string_view> topics_of(std::string_view member) const = 0;
  // The partitions that the member may still be processing.
  [[nodiscard]] virtual std::vector<NamedPartition> held_by(std::string_view member) const = 0;
  // The partitions that members subscribe to, and that no member's target has.
  [[nodiscard]] virtual std::vector<NamedPartition> unassigned() const = 0;
  virtual void remove_member(std::string_view member) = 0;
  // Takes back what a removed member holds beside its assignment.
  virtual void release_work_of(std::string_view /*member*/, sdk::Decision&) {}
  virtual void log_expulsion(std::string_view member, std::string_view cause) const = 0;
  // Logs the removal of a member that may not notice it for a while, and remembers it.
  virtual void note_removal(std::string_view member, std::string_view cause) const = 0;
  // Gives the same target a new epoch, so that the members reconcile with it again.
  virtual void republish_target() = 0;
  // Called after the group's steering may have changed.
  virtual void on_steered() {}
  // Whether a group that was taken over would still be a classic one without steering.
  [[nodiscard]] virtual bool would_be_classic() const { return false; }

  // Why the topic's offsets must not be moved while the group runs; empty if they may.
  [[nodiscard]] virtual std::string reset_obstacle(std::string_view /*topic*/,
                                                   bool /*rewinds*/) const {
    return {};
  }
  [[nodiscard]] virtual std::string skip_obstacle(std::string_view /*topic*/) const { return {}; }
  // Sets a skip's new offset from its old one, or returns why it must not happen.
  [[nodiscard]] virtual std::string choose_skip(Steering::ResetPartition& skip) const;
  // Carries a chosen skip out and sets its old offset, if that needs no revocation. Returns whether
  // it has.
  virtual bool skip_at_once(Steering::ResetPartition& /*skip*/, sdk::Decision&) { return false; }
  // A type that keeps its offsets itself overrides the rest.
  [[nodiscard]] virtual bool has_own_offsets() const { return false; }
  // Whether the partition has no offset, and its first reader would pass over older records.
  [[nodiscard]] virtual bool would_start_at_end(const NamedPartition&) const { return false; }
  // The time from which a first reader that came at `at_ms` would read.
  [[nodiscard]] virtual std::int64_t first_read_from_ms(std::int64_t at_ms) const { return at_ms; }
  // -1 stands for no offset.
  [[nodiscard]] virtual std::optional<std::int64_t> own_offset(const NamedPartition&) const {
    return std::nullopt;
  }
  virtual void write_own_offsets(std::span<const Steering::ResetPartition>, sdk::Decision&) {}
};

// What a group's drains mean for its present members.
struct Drained {
  std::set<std::string_view> omitted;  // the members that assignors do not see
  // The members that are still needed, with the topics that nobody else reads. Assignors see them
  // subscribe to these alone. Equal lists are the same object.
  std::map<std::string_view, SharedTopicNames> spared;
  std::set<std::string_view> unread_topics;  // only omitted members subscribe to them
  bool is_all = false;  // then none is omitted, because an assignor needs a member
};

// A drain's pattern: one of `weighted`, or a member id.
class DrainPattern {
 public:
  explicit DrainPattern(const Steering::Drain& drain) : drain_(&drain) {
    patterns_.add(drain.pattern);
  }
  [[nodiscard]] bool matches(const SteeredMember& member) const {
    return drain_->pattern == member.id || patterns_.find(member.names) != MUSTER_NONE;
  }
  // Without a duration, a drain has only the members that matched when it began.
  [[nodiscard]] bool covers(const SteeredMember& member) const {
    return drain_->until_ms == 0 ? std::ranges::binary_search(drain_->member_ids, member.id)
                                 : matches(member);
  }

 private:
  const Steering::Drain* drain_;
  pools::MemberPatterns patterns_{"drain"};
};

[[nodiscard]] Drained find_drained(const Steering& steering, const Steerable& group);
// The topics that any member subscribes to.
[[nodiscard]] std::set<std::string_view> topics_of_all(const Steerable& group);

}  // namespace muster::groups
