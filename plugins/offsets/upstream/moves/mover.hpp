// Runs a group's Move in its shard: makes its calls, stores each phase before it takes effect, and
// changes the side. [shard]
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>

#include "call_tokens.hpp"
#include "commit_watch.hpp"
#include "probes.hpp"
#include "sides.hpp"
#include "start_offsets.hpp"

namespace muster::upstream_offsets {

// What running moves have seen since the load. It is not state: a move finds all of it out again,
// except for an offset that the upstream has expired meanwhile.
struct MoveMemory {
  // Why they are fetched.
  enum class Offsets : std::uint8_t { to_watch, for_starts, before_removal, after_removal };
  using Question = std::variant<GroupProtocol, Probe, Offsets>;

  struct Run {
    Move move;
    std::int64_t since_ms;  // of the phase
    // One question is in flight at a time.
    std::uint64_t token = 0;
    Question question = {};
    std::int64_t asked_ms = 0;
    GroupProtocol type = GroupProtocol::classic;
    std::string classic_protocol = {};
    std::map<Probe, bool> probes = {};  // true once it has passed
    CommitWatch commits = {};
    int start_attempts = 0;  // that are left, until the offsets of `wanted_starts` are there
    protocol::Buffer offsets_before_removal = {};  // an OffsetFetch response, once it has come
    std::set<std::string> recommitted_as = {};     // the placeholder's member ids
  };

  std::map<std::string, Run, std::less<>> runs;
  std::map<std::uint64_t, std::string> asking_groups;  // by token
  std::map<std::uint64_t, protocol::Buffer> delayed;   // the responses to parked requests
  // Only a JoinGroup tells a member's session timeout. By group, this has the client that last
  // joined with each of a few values, as the start of ListedMember::client.
  std::map<std::string, std::map<std::int32_t, std::string>, std::less<>> session_timeouts;
  std::uint64_t next_token = offsets::first_move_token;
};

class Mover {
 public:
  Mover(Turn& turn, MoveMemory& memory, std::string_view group)
      : turn_(turn), memory_(memory), group_(group), stored_(&turn.state.side(group)) {}

  // Serves MoveGroup; see move_request.cpp.
  void decide(const sdk::Request& request);
  void on_timer();
  static void on_reply(Turn& turn, MoveMemory& memory, std::uint64_t token, const Reply& reply);

  // These require a running move.
  MoveMemory::Run& run();
  [[nodiscard]] Side target() const { return target_of(record()); }
  // Keeps the member's session on the old side. `client` is its request, if any.
  void renew(std::string_view member_id, const sdk::Request* client);
  void remove(const Description& members);
  void require(Probe probe);
  void require_session_timeout(std::int32_t ms) {
    require({.kind = Probe::Kind::join, .side = target(), .session_ms = ms});
  }

 private:
  using Record = protocol::GroupSide::Move;

  std::uint64_t call(Side side, const SideCall& call, const sdk::Request* client = nullptr);
  [[nodiscard]] Side old_side() const {
    return side_of(*stored_) == Side::muster ? Side::muster : Side::upstream;
  }

  // Returns why the request is refused, or nothing.
  std::string start(const protocol::MoveGroupRequest& message, std::string_view by);
  std::string amend(const protocol::MoveGroupRequest& message, std::string_view by);
  std::string keep_new_groups(const protocol::MoveGroupRequest& message);
  void add(Record move);
  void turn_back(std::string_view failure, std::string_view by);
  [[nodiscard]] std::string waits_for();

  [[nodiscard]] const Probe* next_probe();
  void ask(const MoveMemory::Question& question);
  void describe();
  void expect_starts(MoveMemory::Run& now) const;
  void on_offsets(MoveMemory::Offsets purpose, const Reply& reply);
  void on_survey(Survey survey);
  void require_for(const Survey& survey);
  [[nodiscard]] bool watches_commits();
  void watch(const Survey& survey);
  void watch_share_group(const Survey& survey);
  void end_revocation();
  void vacate(const Survey& survey);
  void change_side();
  void keep_offsets(const FetchedOffsets& after_removal);
  void delete_leftover();

  void enter(MovePhase phase);
  void finish(std::string_view failure = {});
  void end_record(std::string_view failure);
  [[nodiscard]] const Record& record() const { return stored_->moves.front(); }
  // Changes the record and emits it. The change may refer to temporary strings.
  void store(const auto& change) {
    protocol::GroupSide next = *stored_;
    next.seen_ms = turn_.shard.now_ms();
    change(next);
    store_side(group_, &next, turn_.out);
    stored_ = &changed_.emplace(protocol::encode_value(next)).value;
  }

  Turn& turn_;
  MoveMemory& memory_;
  std::string_view group_;
  const protocol::GroupSide* stored_;  // with this turn's changes
  std::optional<StoredSide> changed_;
};

}  // namespace muster::upstream_offsets
