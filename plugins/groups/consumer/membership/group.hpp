// One consumer group: what its records say, what its notes say, and what follows from them. Owner:
// the shard's state; changed by replay only. [shard]
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "assignment/ownership.hpp"
#include "membership/member.hpp"
#include "notes.hpp"
#include "subscriptions.hpp"

namespace muster::consumer {

// A regular expression with the topics it matched when it was last looked at.
struct ResolvedRegex {
  TopicNames topics;
  std::int64_t version = -1;  // of the metadata
  std::int64_t timestamp = -1;

  friend bool operator==(const ResolvedRegex&, const ResolvedRegex&) = default;
};

class Group : public groups::GroupCore<Member, Partitions, GroupNotes, WaitingHeartbeat> {
 public:
  using Regexes = std::map<std::string, ResolvedRegex, std::less<>>;
  using Counts = std::map<std::string, std::int32_t, std::less<>>;
  using MemberIds = std::set<std::string, std::less<>>;

  Group(std::string_view id, GroupsByTopic* index) : GroupCore(id), subscribed_topics_(index, id) {}

  std::int32_t epoch = 1;
  std::uint64_t metadata_hash = 0;
  bool has_partition_metadata = false;  // of an older Kafka; removed with the next bump

  [[nodiscard]] const Regexes& resolved_regexes() const { return resolved_regexes_; }
  [[nodiscard]] const Ownership& owners() const { return owners_; }
  [[nodiscard]] const SubscribedTopics& subscribed_topics() const { return subscribed_topics_; }
  // Regular expressions, preferred assignors: how many members have each.
  [[nodiscard]] const Counts& subscribed_regexes() const { return subscribed_regexes_; }
  [[nodiscard]] const Counts& server_assignors() const { return server_assignors_; }
  // Members that use the classic protocol, and how many of them support each of its protocols.
  [[nodiscard]] std::size_t classic_members() const { return classic_members_; }
  [[nodiscard]] bool has_only_classic_members() const {
    return classic_members_ == members().size();
  }
  [[nodiscard]] const Counts& classic_protocols() const { return classic_protocols_; }
  // Classic members whose first protocol is `range`.
  [[nodiscard]] std::int32_t range_members() const { return range_members_; }
  // Classic members whose first protocol is not one of the clients' stock assignors.
  [[nodiscard]] std::int32_t custom_members() const { return custom_members_; }
  // Classic members that were told to rejoin and have not done so.
  [[nodiscard]] const MemberIds& asked_to_rejoin() const { return asked_to_rejoin_; }

  [[nodiscard]] const ResolvedRegex* resolved(std::string_view regex) const;
  [[nodiscard]] std::int32_t subscribers_of(std::string_view regex) const;

  // What only replay calls.
  void put_metadata(std::string_view member_id, MemberMetadata metadata,
                    std::span<const std::string_view> names);
  // False: a partition is held by another member at this epoch or a later one.
  [[nodiscard]] bool put_current(std::string_view member_id, CurrentAssignment current);
  // The member stays, at epoch -1 and with nothing, until its metadata goes too.
  void drop_current(std::string_view member_id);
  void drop_member(std::string_view member_id);
  void put_regex(std::string_view regex, ResolvedRegex resolved);
  void drop_regex(std::string_view regex);
  void put_rejoin(std::string_view member_id, bool asked);
  void put_spared(const SparedNote& noted);
  void put_revocation(const RevocationNote& noted);

 private:
  void count(const MemberMetadata& metadata, std::int32_t delta);

  Regexes resolved_regexes_;
  Ownership owners_;
  TopicNamesPool names_;
  SubscribedTopics subscribed_topics_;
  Counts subscribed_regexes_;
  Counts server_assignors_;
  std::size_t classic_members_ = 0;
  Counts classic_protocols_;
  std::int32_t range_members_ = 0;
  std::int32_t custom_members_ = 0;
  MemberIds asked_to_rejoin_;
};

enum class GroupState { empty, assigning, reconciling, stable };

GroupState state_of(const Group& group);
std::string_view to_text(GroupState state);

}  // namespace muster::consumer
