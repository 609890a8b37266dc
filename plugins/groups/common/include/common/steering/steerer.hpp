// Carries out what operators order for one group. The object lives for one callback. [shard]
//
// A request changes the stored Steering and returns at once. The group's `steer` timer then runs
// review(), also after each later change of the group and after a load. That ends drains and takes
// a live reset through its phases, so a reset needs neither its client nor its first host. It also
// runs after a target that leaves partitions without an owner, and protects those.
#pragma once

#include <common/draft_core.hpp>
#include <common/expulsion_log.hpp>
#include <common/refusal.hpp>
#include <common/steering/start_lookup.hpp>
#include <common/steering/steerable.hpp>
#include <muster/protocol/messages/steer_group_request.hpp>
#include <muster/sdk/history.hpp>

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::groups {

using SteerRequest = protocol::SteerGroupRequest;

// The consumer protocol sets `creates`, because it also speaks for classic groups.
constexpr muster_api_claim steer_group_claim(bool creates) {
  return {SteerRequest::api_key, 0, 0, 0, MUSTER_SCOPE_GROUP, static_cast<std::uint16_t>(creates)};
}
// [any] Returns a skip as the reset that it is.
SteerRequest parse_steer_request(const sdk::Request& request);
// [any] Returns the response body.
protocol::Buffer refuse_steer_request(const Refusal& refusal);

// [any] The requests that Muster adds for every group type: SteerGroup and the assignor requests.
bool is_operator_request(const sdk::Request& request);
void route_operator_request(const sdk::Request& request, sdk::RouteSink& out);
protocol::Buffer refuse_operator_request(std::int16_t api_key, const Refusal& refusal);

[[nodiscard]] std::optional<Refusal> check_steering_rights(const sdk::Host& host,
                                                           const sdk::Request& request,
                                                           const SteerRequest& message);

using Place = std::pair<std::string_view, std::int32_t>;  // a topic and an index

// A partition that is without an owner, or is listed as unowned.
struct WatchedPartition {
  std::string topic;
  std::int32_t index = 0;
  bool is_ownerless = false;    // no member would get it even if it were not listed
  bool may_get_commit = false;  // a member still holds it, or it is being reset
  bool is_paused = false;

  [[nodiscard]] Place place() const { return {topic, index}; }
  friend bool operator==(const WatchedPartition&, const WatchedPartition&) = default;
};

// The latest lookup of a group's watched partitions.
struct UnownedWatch {
  std::vector<WatchedPartition> watched;  // as they were at its start, sorted
  StartLookup lookup;
  std::uint64_t token = 0;                        // of its request in flight
  std::optional<std::int64_t> repeat_at_ms = {};  // monotonic; set once it has been acted on
  std::int64_t retry_ms = 0;                      // grows while lookups fail
};

// What a shard remembers beside the records. A load may forget it, so it is not state.
struct SteeringMemory {
  struct Call {
    std::string group;
    std::int64_t reset_id = 0;
    protocol::ResetPhase phase = protocol::ResetPhase::none;
    // Of the removal of a classic member:
    std::uint64_t request = 0;
    std::string member = {};
    std::string by = {};
    std::uint64_t lookup_token = 0;  // of a request of a StartLookup
  };

  struct MemberlessCommit {
    std::int64_t at_ms = 0;  // monotonic
    std::string client;
  };

  // By group, and by whether it was transactional.
  std::map<std::pair<std::string, bool>, MemberlessCommit> memberless_commits;
  std::int64_t commits_swept_ms = 0;
  std::map<std::uint64_t, Call> calls;                // by token
  std::uint64_t next_token = std::uint64_t{1} << 59;  // no group protocol uses this range
  std::map<std::string, std::vector<sdk::OwnedMetric>, std::less<>> gauges;  // by group
  std::map<std::string, UnownedWatch, std::less<>> watches;                  // by group
};

class Steerer {
 public:
  struct Subject {
    std::string_view id;
    const Steering& stored;
    std::int16_t record_type;
    DraftCore* draft;        // null if this protocol does not own the group
    bool speaks_for_others;  // it gets the requests for classic groups and those without an owner
    const ExpulsionLog& expulsions;
  };

  Steerer(const CallbackContext& context, SteeringMemory& memory, const Subject& subject,
          sdk::Decision& decision)
      : context_(context),
        memory_(memory),
        id_(subject.id),
        stored_(subject.stored),
        record_type_(subject.record_type),
        draft_(subject.draft),
        speaks_for_others_(subject.speaks_for_others),
        expulsions_(subject.expulsions),
        decision_(decision),
        next_(subject.stored) {}

  // Responds to a request whose rights were checked, or parks it. Returns whether the caller must
  // emit the draft.
  bool decide(const sdk::Request& request, const SteerRequest& message, bool takes_over);
  void review();
  void on_reply(const SteeringMemory::Call& call, const sdk::Reply& reply);

 private:
  // requests.cpp
  std::optional<Refusal> apply(const sdk::Request& request, const SteerRequest& message);
  [[nodiscard]] std::optional<Refusal> check_partitions(const SteerRequest& message) const;
  void set_paused(const SteerRequest& message, bool paused);
  void pause_for_policy(std::span<const NamedPartition> partitions);
  std::optional<Refusal> add_drain(const SteerRequest& message);
  void remove_classic_member(const sdk::Request& request, std::string_view member);
  void on_removed(const SteeringMemory::Call& call, const sdk::Reply& reply);

  // response.cpp
  [[nodiscard]] protocol::Buffer response(const SteerRequest& message, bool changed,
                                          bool takes_over) const;
  void note_commit(const SteerRequest& message);
  [[nodiscard]] std::string unfenced_commits() const;

  // live_reset.cpp
  std::optional<Refusal> begin_reset(const SteerRequest& message);
  std::optional<Refusal> cancel_reset(const SteerRequest& message);
  // The next review ends the reset, after it has undone what was written.
  void abandon_reset(std::string why);
  void note_reset(const SteerRequest& message);
  void advance_reset();
  [[nodiscard]] std::optional<SteeredMember> find_holder() const;
  // Sets the new offsets from the old ones. Returns false if it has ended the reset instead.
  bool choose_offsets();
  void on_fetched(const sdk::Reply& reply);
  void on_committed(const sdk::Reply& reply);
  void end_reset(std::string failure);
  void record_last_reset();

  // skip.cpp
  void record_skip(const Steering::ResetPartition& skip) const;

  // unowned.cpp
  void protect_unowned();
  // The partitions that no member gets, apart from those that a command will ask about.
  [[nodiscard]] std::set<Place> find_ownerless() const;
  [[nodiscard]] std::vector<WatchedPartition> find_watched() const;
  [[nodiscard]] std::int64_t ownerless_since_ms() const;
  // Returns whether it has sent a request.
  bool continue_lookup(UnownedWatch& watch);
  void on_lookup_reply(std::uint64_t token, const sdk::Reply& reply);
  void act_on_lookup(UnownedWatch& watch);
  void write_own_starts(const UnownedWatch& watch);
  void schedule_repetition(UnownedWatch& watch) const;
  void forget_unowned(const std::function<bool(const Place&)>& holds);
  // Whether `next_` lets a member have a partition that is stored as unowned.
  [[nodiscard]] bool releases_unowned() const;

  // steerer.cpp
  void end_drains();
  // Drops what was meant for an earlier topic of the same name. Returns the topics whose pause
  // ends.
  std::vector<std::string_view> forget_replaced_topics();
  void remember_topic_ids();
  // Returns whether the assignor must run, because it sees other members than before.
  bool find_drained_members();
  void announce_to_offsets();
  // Makes the group follow `next_`, and writes it.
  void store();
  void show_in_metrics();
  void call(SteeringMemory::Call what, const sdk::Call& request);
  void wake_at(std::int64_t wall_ms);
  void arm_timer();
  void record(const sdk::OperatorAction& action) const;
  std::string_view keep(std::string text) { return texts_.emplace_back(std::move(text)); }

  const CallbackContext& context_;
  SteeringMemory& memory_;
  std::string_view id_;
  const Steering& stored_;
  std::int16_t record_type_;
  DraftCore* draft_;
  bool speaks_for_others_;
  const ExpulsionLog& expulsions_;
  sdk::Decision& decision_;
  Steering next_;  // views `stored_`, the request, the group and `texts_`
  std::deque<std::string> texts_;
  std::string_view by_;
  std::optional<std::int64_t> wake_ms_;
};

}  // namespace muster::groups
