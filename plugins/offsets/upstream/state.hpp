// What a shard remembers, and the records and notes that change it. A placeholder's member id and
// a group's side are stored; requests and calls end with the load. [shard]
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <muster/protocol/moves.hpp>
#include <muster/protocol/types.hpp>
#include <muster/sdk/decision.hpp>
#include <muster/sdk/protocol_slots.hpp>

namespace muster::upstream_offsets {

struct Metrics;

// The stored part of a placeholder. The id is that of the last join that is known to have
// succeeded, or empty if there is none or it is known to be invalid.
struct Membership {
  std::string member_id;
  std::int32_t generation = -1;
  // Under this name the upstream may have a member whose id a stop has kept from being stored.
  std::string protocol_name{};

  friend bool operator==(const Membership&, const Membership&) = default;
};

enum class Phase : std::int8_t {
  stale,    // It must join or leave before anything is sent. Every placeholder loads as stale.
  joining,  // JoinGroup or SyncGroup is in flight.
  ready,
  outdated,  // Its topics have changed. It rebalances once the calls in flight have ended.
  leaving,
};

// What the upstream's group turned out to be when it refused the placeholder.
enum class Rival : std::int8_t {
  unknown,
  members,
  share_members,
  // A share group takes no placeholder even when it is empty. Beside a share group here, this also
  // stands for an id that is being kept free for one.
  empty_share,
  deployment,  // It has the placeholder of another name.
};

// The noted part of a placeholder.
struct Progress {
  Phase phase = Phase::stale;
  std::int64_t due_ms = 0;   // on the monotonic clock: the next heartbeat or attempt
  std::int16_t refusal = 0;  // the error with which the upstream refused the last join
  Rival rival = Rival::unknown;
  std::int64_t reserved_until_ms = 0;  // It is wanted until then, for a member that is to join.
  std::int64_t reserved_since_ms = 0;
  std::uint64_t join_token = 0;  // of the call, while it is joining
  bool is_confirmed = false;     // The upstream has made it a member, but still holds its join.
  std::string rival_name = {};   // of the deployment, unless its placeholder was rebalancing
  // Until then the upstream is taken to have no share groups, so a share group has a placeholder.
  std::int64_t no_shares_until_ms = 0;

  [[nodiscard]] bool has_running_rival() const {
    return rival == Rival::members || rival == Rival::share_members || rival == Rival::deployment;
  }
  friend bool operator==(const Progress&, const Progress&) = default;
};

// Partition counts by topic name.
using Topics = std::map<std::string, std::uint32_t, std::less<>>;

struct Placeholder {
  Membership membership;
  Progress progress;
  // What its latest join told the upstream, or else what the upstream turned out to have. Noted.
  std::shared_ptr<const Topics> topics = std::make_shared<const Topics>();
  bool is_as_loaded = true;  // No progress has been noted for it.
  bool is_tried = false;     // The upstream has taken or refused it since the load.

  // True if the upstream refuses it, and no commit can carry a member id of its.
  [[nodiscard]] bool is_refused() const {
    return progress.refusal != 0 && membership.member_id.empty();
  }
  [[nodiscard]] bool is_accepted() const {
    return progress.is_confirmed || !membership.member_id.empty();
  }
};

// Whether the upstream's group has a placeholder of any deployment. Noted.
struct Lookup {
  enum class Result : std::int8_t { unknown, no_placeholder, placeholder };

  Result result = Result::unknown;
  std::int64_t due_ms = 0;  // on the monotonic clock: when it is outdated
};

struct StoredSide {
  // Throws sdk::Failure(MUSTER_CORRUPT) for what it cannot read.
  explicit StoredSide(protocol::Buffer record);
  StoredSide(const StoredSide&) = delete;
  StoredSide& operator=(const StoredSide&) = delete;

  protocol::Buffer bytes;
  protocol::GroupSide value;  // It points into the bytes.
};

enum class Action : std::int8_t {
  // These wait in their group's queue.
  commit,
  fetch,
  delete_offsets,
  delete_group,
  // These are sent at once.
  fetch_for_lag,
  describe,
  describe_unmoved,
  list,
  find_topics,        // for a fetch by topic ids that the metadata does not have
  delete_share_copy,  // The share plugin deletes its start offsets upstream before its group goes.
};

// A parked request that has passed its checks.
struct Pending {
  std::uint64_t id = 0;
  Action action = Action::commit;
  std::int16_t api_key = 0;
  std::int16_t version = 0;
  std::int32_t node = MUSTER_NO_NODE;
  std::string group, principal, client_host;
  std::string client_id;           // whose quota its call counts against; empty for Muster's
  bool needs_placeholder = false;  // a commit that arrived while the group had members
  bool may_change_topics = false;  // It suggests that the placeholder's topics are outdated.
  bool is_local = false;           // the deletion of a group without offsets, which makes no call
  // Hashes of its partitions. A collision only makes a request wait. Empty stands for all.
  std::vector<std::uint64_t> partitions;
  std::int16_t upstream_version = 0;
  protocol::Buffer upstream_body;
  // The response as far as the checks decided it; see responses.hpp.
  protocol::Buffer draft;
  std::vector<protocol::Uuid> topic_ids;  // of the draft's topics
  protocol::Buffer original;              // the client's request, if the response depends on it

  [[nodiscard]] bool is_queued() const { return action <= Action::delete_group; }
  [[nodiscard]] bool is_deletion() const {
    return action == Action::delete_offsets || action == Action::delete_group;
  }
  [[nodiscard]] std::size_t bytes() const;
};

enum class Purpose : std::int8_t {
  request,
  join,
  confirm_join,
  sync,
  sync_update,
  heartbeat,
  look_for_shares,  // whether the upstream has share groups at all
  describe_share_rival,
  describe_consumer_rival,
  describe_classic_rival,
  look_up,
  leave,
  check_leftover,  // the empty classic group that a share group's placeholder leaves behind
  delete_leftover,
  sweep,
};

// A call to the upstream that has no reply yet.
struct OpenCall {
  Purpose purpose = Purpose::request;
  std::string group;
  // The request's id, a join's attempt of the SessionTimeout, the token of the join to confirm, or
  // a heartbeat's generation.
  std::uint64_t request = 0;
  std::string member_id;  // the placeholder's id that it carried, if any
};

struct Queued {
  const Pending* request;
  bool sent = false;
};

struct Group {
  std::optional<Placeholder> placeholder;
  std::vector<Queued> queue;  // in order of arrival
};

class State {
 public:
  explicit State(const Metrics& metrics) : metrics_(metrics) {}
  State(const State&) = delete;
  State& operator=(const State&) = delete;
  ~State();

  // Throws sdk::Failure(MUSTER_CORRUPT) for what it cannot read.
  void replay(const sdk::Replayed& replayed);
  [[nodiscard]] protocol::Buffer digest(sdk::Digest part) const;
  [[nodiscard]] const Placeholder* find_placeholder(std::string_view group) const;
  [[nodiscard]] const protocol::GroupSide& side(std::string_view group) const;  // or a blank one

  // Only groups that have a placeholder or a queue.
  std::map<std::string, Group, std::less<>> groups;
  std::map<std::string, StoredSide, std::less<>> sides;
  std::map<std::string, Lookup, std::less<>> lookups;
  std::map<std::uint64_t, Pending> requests;
  std::map<std::uint64_t, OpenCall> calls;
  std::set<std::string, std::less<>> to_sweep;  // The first one's call is in flight.
  std::uint64_t next_token = 1;
  std::size_t request_bytes = 0;
  std::map<std::string, std::size_t, std::less<>> request_bytes_by_client;
  std::size_t joins = 0;  // in flight
  std::uint64_t ticks = 0;

 private:
  void replay_record(sdk::Bytes key, std::optional<sdk::Bytes> value);
  void replay_side(const std::string& group, std::optional<sdk::Bytes> value);
  void replay_request(std::uint64_t id, std::optional<sdk::Bytes> value);
  void replay_call(std::uint64_t token, std::optional<sdk::Bytes> value);
  void set_placeholder(const std::string& group, std::optional<Placeholder> placeholder);
  void count(const std::optional<Placeholder>& placeholder, double by) const;
  void count(const protocol::GroupSide& side, double by) const;

  const Metrics& metrics_;
};

// A null pointer erases the entry. A placeholder's notes are erased with its membership.
void store_membership(std::string_view group, const Membership* membership, sdk::Decision& out);
void store_side(std::string_view group, const protocol::GroupSide* side, sdk::Decision& out);
void note_progress(std::string_view group, const Progress& progress, sdk::Decision& out);
void note_topics(std::string_view group, const Topics& topics, sdk::Decision& out);
void note_lookup(std::string_view group, const Lookup* lookup, sdk::Decision& out);
void note_request(std::uint64_t id, const Pending* request, sdk::Decision& out);
void note_call(std::uint64_t token, const OpenCall* call, sdk::Decision& out);
void note_sweep(std::string_view group, bool wanted, sdk::Decision& out);
void note_tick(sdk::Decision& out);
// Counts a request that found no room. A callback may run twice, so only `replay` counts.
void note_overflow(sdk::Decision& out);

}  // namespace muster::upstream_offsets
