// What a shard remembers between readings of its groups' lag: since when offsets have stood still,
// and from where partitions without a commit count. Readers report offsets and members with
// InspectGroups, and the history tells what happened in between. Nothing is stored, and a group
// that nobody reads costs nothing. In the shard's turn only.
#pragma once

#include "runtime/history/history.hpp"
#include "runtime/lag.hpp"
#include "runtime/metadata.hpp"

#include <muster/protocol/messages/inspect_groups_request.hpp>
#include <muster/protocol/messages/inspect_groups_response.hpp>

#include <array>
#include <deque>

namespace muster::host {

class LagWatch {
 public:
  using Query = protocol::InspectGroupsRequest::LagQuery;
  using Result = protocol::InspectGroupsResponse::Group;

  static constexpr std::size_t max_items = 20'000;  // topics and partitions, of all groups
  static constexpr std::size_t max_growths = 1000;
  // A partition has had an owner lately for this many stuck timeouts. By default, that outlasts
  // the 5 minutes for which Kubernetes delays a restart.
  static constexpr std::int64_t timeouts_of_lately = 6;
  // An offset that nobody has seen for longer may have moved and come back.
  static constexpr std::int64_t longest_unseen_ms = 900'000;

  struct Situation {
    const MetadataSnapshot& metadata;
    const History::Group* past;  // may be null
    std::string_view state;      // as it is listed
    std::int64_t timeout_ms;
    std::int64_t wall_ms;
    std::int64_t monotonic_ms;
  };

  // Sets the fields of `out` that concern lag. Their strings are valid until the next call.
  void see(std::string_view group, const Situation& now, const Query& query, Result& out);
  // Notes which partitions are new.
  void see(const MetadataSnapshot& before, const MetadataChange& change, std::int64_t wall_ms);
  void forget(std::string_view group);

 private:
  class Visit;
  using TopicId = std::array<std::uint8_t, sizeof(muster_uuid)>;
  // Times are monotonic unless their name says otherwise.
  static constexpr std::int64_t never = INT64_MIN / 4;

  // When members were last there, last timed out, and last replaced others.
  struct Activity {
    std::int64_t present_ms = never;
    std::int64_t crashed_ms = never;
    std::int64_t restarted_ms = never;
  };
  struct Partition {
    std::int64_t offset = -1;
    std::int64_t seen_ms = never;
    std::int64_t waiting_since_ms = never;
    std::int64_t owned_since_ms = never;  // within that time; `never` without an owner
    Backlog backlog = Backlog::none;
    bool is_committed = true;
  };
  struct Topic {
    TopicId id{};
    std::int64_t assigned_wall_ms = 0;   // for the first time
    std::int32_t first_new = INT32_MAX;  // this partition and those above were created after that
    bool is_subscribed = false;          // by the last members that are known
    Activity last_known;                 // the group's, when it was last known to read the topic
    std::map<std::int32_t, Partition> partitions;
  };
  struct Group {
    std::map<std::string, Topic, std::less<>> topics;
    Activity activity;
    std::int64_t seen_ms = never;
    std::int64_t members = -1;  // their fingerprint, until the next rebalance
    // The indexes of the history's first entry whose start, and whose result, is yet to be read.
    std::int64_t next_start = 0;
    std::int64_t next_result = 0;
    std::uint32_t most_members = 0;
    // The first rebalance that may have assigned topics which neither it nor a reader has named.
    std::optional<std::int64_t> unlisted_wall_ms;
    bool knows_topics = false;    // a reader has named them all
    bool has_lost_start = false;  // of its history, before the first visit
    bool has_emptied = false;     // and the history has given no partition to a member since
    bool has_stuck = false;
  };
  struct Growth {
    TopicId topic;
    std::int32_t first_new;
    std::int64_t wall_ms;
  };

  void make_room(std::int64_t now_ms);

  std::map<std::string, Group, std::less<>> groups_;
  std::deque<Growth> growths_;  // the oldest first
  std::size_t items_ = 0;
  std::int64_t swept_ms_ = never;
};

}  // namespace muster::host
