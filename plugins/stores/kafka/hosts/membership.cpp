#include "hosts/membership.hpp"

#include <algorithm>
#include <deque>
#include <utility>

#include <muster/abi/shared_store.h>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include "hosts/group_responses.hpp"
#include "hosts/leader.hpp"
#include "topic/stored_id.hpp"

namespace muster::kafka_store {
namespace {

// After a failure that waiting does not cure.
constexpr std::chrono::milliseconds group_fault_pause{1'000};
constexpr std::chrono::milliseconds group_leave_timeout{2'000};

}  // namespace

// At any time the member waits for one thing, a response or a timer. Starting to wait for another
// one cancels it.
class Membership::Member : public std::enable_shared_from_this<Member> {
  // The callback is dropped if the membership has been destroyed, and may itself destroy it.
  template <class Callback>
  auto guarded(Callback callback) {
    return
        [weak = weak_from_this(), callback = std::move(callback)](const auto&... result) mutable {
          if (const auto alive = weak.lock()) callback(result...);
        };
  }

 public:
  Member(client::Cluster& cluster, client::Routes& routes, MembershipConfig config, Host own,
         MembershipEvents events)
      : cluster_(cluster), routes_(routes), config_(std::move(config)), events_(std::move(events)) {
    own_.host = std::move(own);
    own_.shards = config_.shards;
  }

  void join() {
    stable_ = false;
    changed_ = false;
    const auto metadata = std::make_shared<const protocol::Buffer>(encode_metadata(own_));
    const auto session_ms = static_cast<std::int32_t>(config_.session_timeout.count());
    const protocol::JoinGroupRequest request{.session_timeout_ms = session_ms,
                                             .rebalance_timeout_ms = session_ms,
                                             .protocol_type = hosts_protocol_type,
                                             .protocols = {{hosts_protocol_name, *metadata}}};
    // Since version 4 a member learns its id before the rebalance, so a retry leaves no duplicate.
    client::ClusterCall call = member_call(request, 4, 9, metadata);
    if (member_id_.empty()) {
      asking_for_id_ = true;
    } else {
      wait_for_rebalance(call);
    }
    routes_.call_coordinator(config_.group, std::move(call),
                             guarded([this, turn = ++turn_](const client::CallResult& result) {
                               asking_for_id_ = false;
                               const auto response =
                                   client::decode_response<protocol::JoinGroupResponse>(
                                       result, coordinator_peer);
                               if (response && is(*response, protocol::Error::member_id_required)) {
                                 member_id_ = response->member_id;
                               }
                               if (after_id_) return leave(std::exchange(after_id_, nullptr));
                               if (turn == turn_) on_join(response);
                             }));
  }

  void update(const Host& own) {
    if (own.flags == own_.host.flags && own.details == own_.host.details) return;
    own_.host.flags = own.flags;
    own_.host.details = own.details;
    changed_ = true;
    if (stable_) join();
  }

  void unreachable(const std::string& id) {
    const auto peer = peers_.extract(id);
    if (!peer) return;
    remove(peer.mapped().member_id, "another host cannot reach it",
           [this, assignments = own_.assignments](bool gone) {
             if (gone && stable_ && assignments == own_.assignments) join();
           });
  }

  void confirm(client::Cluster::Task done) { unconfirmed_.push_back(std::move(done)); }

  void leave(client::Cluster::Task done) {
    stop();
    // The group would wait a whole session for a member that has asked for an id and never uses it.
    if (asking_for_id_ && !after_id_) {
      after_id_ = std::move(done);
    } else if (member_id_.empty()) {
      cluster_.post(guarded(std::move(done)));
    } else {
      remove(std::exchange(member_id_, {}), "the host is shutting down",
             [done = std::move(done)](bool) mutable { done(); });
    }
  }  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): it cannot follow std::move_only_function

  void stop() {
    ++turn_;
    stopped_ = true;
    stable_ = false;
    peers_.clear();
    unconfirmed_.clear();
  }

 private:
  using Step = void (Member::*)();
  using Clock = std::chrono::steady_clock;
  struct OtherHost {
    std::string member_id;
    bool has_shards = false;
    bool is_leaving = false;
  };

  template <class Response>
  static bool is(const Response& response, protocol::Error error) {
    return response.error_code == protocol::code(error);
  }

  // `storage` keeps alive what the request refers to.
  template <class Request>
  client::ClusterCall member_call(Request request, std::int16_t min_version,
                                  std::int16_t max_version,
                                  std::shared_ptr<const void> storage = nullptr) const {
    return {.api_key = Request::api_key,
            .min_version = min_version,
            .max_version = max_version,
            .write =
                [request = std::move(request), storage = std::move(storage), group = config_.group,
                 member_id = member_id_](std::int16_t version, protocol::Buffer& out) mutable {
                  request.group_id = group;
                  request.member_id = member_id;
                  protocol::encode(request, version, out);
                },
            // Leaves time to find another coordinator before the session ends.
            .timeout = config_.session_timeout / 3};
  }

  void wait_for_rebalance(client::ClusterCall& call) const {
    call.pool = client::Pool::joins;
    call.timeout += config_.session_timeout;
  }

  template <class Response, class Handler>
  void send(client::ClusterCall call, Handler handler) {
    routes_.call_coordinator(
        config_.group, std::move(call),
        guarded([this, turn = ++turn_, handler](const client::CallResult& result) {
          if (turn == turn_) handler(client::decode_response<Response>(result, coordinator_peer));
        }));
  }

  void later(std::chrono::milliseconds delay, Step step) {
    cluster_.after(delay, guarded([this, turn = ++turn_, step] {
                     if (turn == turn_) (this->*step)();
                   }));
  }

  void on_join(const client::Result<protocol::JoinGroupResponse>& response) {
    if (response && is(*response, protocol::Error::member_id_required)) return join();
    if (failed(response, &Member::join)) return;
    member_id_ = response->member_id;
    generation_ = response->generation_id;

    struct Assignments {
      LeaderDecision decision;
      std::vector<protocol::Buffer> encoded;
    };
    const auto storage = std::make_shared<Assignments>();
    protocol::SyncGroupRequest request{.generation_id = generation_,
                                       .protocol_type = hosts_protocol_type,
                                       .protocol_name = hosts_protocol_name};
    if (response->leader == member_id_) {
      std::map<std::string, std::optional<MemberMetadata>> members;
      for (const auto& each : response->members) {
        members.emplace(each.member_id, decode_metadata(each.metadata));
      }
      auto& [decision, encoded] = *storage;
      decision = decide_generation(members);
      encoded.reserve(1 + decision.refusals.size());
      encoded.push_back(encode_assignment(decision.admitted));
      for (const std::string& id : decision.admitted.member_ids) {
        request.assignments.push_back({id, encoded.front()});
      }
      for (const auto& [id, refusal] : decision.refusals) {
        request.assignments.push_back({id, encoded.emplace_back(encode_assignment(refusal))});
      }
    }
    client::ClusterCall call = member_call(std::move(request), 0, 5, storage);
    wait_for_rebalance(call);
    send<protocol::SyncGroupResponse>(std::move(call), [this, asked = unconfirmed_.size(),
                                                        sent = Clock::now()](const auto& synced) {
      if (!failed(synced, &Member::join) && accept(synced->assignment)) confirmed(asked, sent);
    });
  }

  // Returns whether the assignment is a table.
  bool accept(protocol::Bytes bytes) {
    pending_.reset();
    ++own_.assignments;
    std::optional<MemberAssignment> assignment = decode_assignment(bytes);
    if (assignment && !assignment->refusal.empty()) {
      // A host that was killed while it waited in JoinGroup is a member for one more generation.
      // Only a conflict that lasts for two generations is therefore with a running host.
      if (conflicts_with_ == assignment->conflicts_with) {
        refuse(std::move(assignment->refusal));
      } else {
        conflicts_with_ = assignment->conflicts_with;
        later({}, &Member::join);
        drop_table();
      }
      return false;
    }
    if (!assignment || assignment->table.owners.size() != config_.shards ||
        std::ranges::count(assignment->table.hosts, own_.host.id, &Host::id) != 1) {
      later(group_fault_pause, &Member::join);
      report("its leader sent an assignment that this host cannot read");
      drop_table();
      return false;
    }

    conflicts_with_.reset();
    own_.standing = Standing::current;
    assignment->table.generation = static_cast<std::uint32_t>(generation_);
    pending_ = std::move(assignment);
    stable_ = true;
    changed_ ? join() : later(config_.heartbeat_interval, &Member::heartbeat);
    return true;
  }

  // A coordinator that has been away ends sessions for a fault of its own. The hosts that it has
  // removed get another session to return, before their shards are taken.
  [[nodiscard]] bool awaits_removed_hosts(const Table& table) const {
    return failed_at_ && Clock::now() < *failed_at_ + config_.session_timeout &&
           std::ranges::any_of(
               peers_,
               [&](const auto& peer) {
                 return peer.second.has_shards &&
                        std::ranges::count(table.hosts, peer.first, &Host::id) == 0;
               });
  }

  void adopt(const MemberAssignment& assignment) {
    const Table& table = assignment.table;
    adopt_table(own_, table);
    peers_.clear();
    for (std::size_t index = 0; index < table.hosts.size(); ++index) {
      if (table.hosts[index].id == own_.host.id) continue;
      peers_[table.hosts[index].id] = {
          assignment.member_ids[index],
          std::ranges::count(table.owners, static_cast<std::int32_t>(index)) != 0,
          (table.hosts[index].flags & MUSTER_PEER_LEAVING) != 0};
    }
    events_.assigned(table);
  }

  void heartbeat() {
    send<protocol::HeartbeatResponse>(
        member_call(protocol::HeartbeatRequest{.generation_id = generation_}, 0, 4),
        [this, asked = unconfirmed_.size(), sent = Clock::now()](const auto& response) {
          if (failed(response, &Member::heartbeat)) return;
          later(config_.heartbeat_interval, &Member::heartbeat);
          confirmed(asked, sent);
        });
  }

  // `asked` callbacks were waiting when the request was sent.
  void confirmed(std::size_t asked, Clock::time_point sent) {
    report("");
    write_due_.reset();
    if (pending_ && awaits_removed_hosts(pending_->table)) return;
    if (const auto assignment = std::exchange(pending_, std::nullopt)) adopt(*assignment);
    if (events_.confirmed && !stopped_) events_.confirmed(sent);
    for (; asked > 0 && !stopped_; --asked) {
      client::Cluster::Task done = std::move(unconfirmed_.front());
      unconfirmed_.pop_front();
      done();
    }
  }

  // Whether the host is shutting down and has nothing to hand over, or nobody to take it. It then
  // closes its ports, so another host may remove it before it leaves by itself.
  [[nodiscard]] bool is_exiting() const {
    if ((own_.host.flags & (MUSTER_PEER_LEAVING | MUSTER_PEER_UNLINKED)) != MUSTER_PEER_LEAVING)
      return false;
    return own_.owned.empty() ||
           std::ranges::all_of(peers_, [](const auto& peer) { return peer.second.is_leaving; });
  }

  // Returns false after a success. Otherwise it has chosen the next step, which is `retry` unless
  // the error calls for a join.
  template <class Response>
  bool failed(const client::Result<Response>& response, Step retry) {
    if (!response) {
      try_again(response.error().what, response.error().cause == client::Cause::too_old, retry);
      return true;
    }
    using enum protocol::Error;
    const protocol::Error error{response->error_code};
    if (error == none) return false;
    if (error == unknown_member_id && is_exiting()) {
      member_id_.clear();
      stop();
    } else if (error == unknown_member_id) {
      member_id_.clear();
      later({}, &Member::join);
      stable_ = false;
      if (own_.standing == Standing::current) {
        own_.standing = Standing::former;
        if (events_.removed) events_.removed();
      }
    } else if (error == rebalance_in_progress || error == illegal_generation) {
      join();
    } else {
      if (coordinator_is_elsewhere(error)) routes_.coordinator_moved(config_.group);
      try_again(explain_group_error(error, config_.session_timeout),
                !protocol::retriable(error) && error != unknown_server_error, retry);
    }
    return true;
  }

  // A host that has served keeps trying whatever the cause, since an operator may remove it.
  void try_again(const std::string& why, bool lasting, Step retry) {
    if (lasting && own_.standing == Standing::newcomer) {
      return refuse("cannot join the group '" + config_.group + "' on the upstream: " + why);
    }
    failed_at_ = Clock::now();
    if (!write_due_) write_due_ = *failed_at_ + config_.session_timeout;
    if (*failed_at_ >= *write_due_ && !lasting) write_to_group();
    later(lasting ? group_fault_pause : group_retry_pause, retry);
    report(why);
  }

  // Kafka holds responses back until the last write to the group's partition is committed. After a
  // time below min.insync.replicas, only another write brings that about.
  void write_to_group() {
    write_due_ = Clock::now() + config_.session_timeout;
    if (member_id_.empty()) return;
    const auto topic = std::make_shared<const std::string>(config_.group);
    protocol::OffsetCommitRequest request{.generation_id_or_member_epoch = generation_};
    request.topics.push_back(
        {.name = *topic, .partitions = {{.committed_offset = id_group_offset}}});
    routes_.call_coordinator(config_.group, member_call(std::move(request), 2, 8, topic),
                             [](const client::CallResult& /*result*/) {});
  }

  void report(const std::string& why) {
    if (stopped_ || why == trouble_) return;
    trouble_ = why;
    events_.trouble(why);
  }

  void drop_table() {
    if (stopped_ || own_.standing == Standing::newcomer) return;
    own_.standing = Standing::former;
    peers_.clear();
    events_.assigned({0, {own_.host}, std::vector<std::int32_t>(config_.shards, MUSTER_NO_OWNER)});
  }

  void refuse(std::string why) {
    leave([this, why = std::move(why), turn = turn_ + 1] {
      if (turn == turn_) events_.refused(why);
    });
  }  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): it cannot follow std::move_only_function

  // Sends one LeaveGroup, and tells `done` whether the member is known to be gone.
  void remove(std::string member_id, std::string_view reason,
              std::move_only_function<void(bool)> done) {
    const auto id = std::make_shared<const std::string>(std::move(member_id));
    client::ClusterCall call = member_call(
        protocol::LeaveGroupRequest{.members = {{.member_id = *id, .reason = reason}}}, 3, 5, id);
    call.timeout = group_leave_timeout;
    routes_.call_coordinator(
        config_.group, std::move(call),
        guarded([done = std::move(done)](const client::CallResult& result) mutable {
          const auto response =
              client::decode_response<protocol::LeaveGroupResponse>(result, coordinator_peer);
          // The member's own error can only say that another host was first.
          done(response && is(*response, protocol::Error::none));
        }));
  }

  client::Cluster& cluster_;
  client::Routes& routes_;
  const MembershipConfig config_;
  const MembershipEvents events_;
  MemberMetadata own_;
  std::string member_id_;
  std::int32_t generation_ = -1;
  std::uint64_t turn_ = 0;  // identifies what the member waits for
  bool stable_ = false;     // between a table and the next join
  bool changed_ = false;    // `update` was called since the last join
  bool asking_for_id_ = false;
  bool stopped_ = false;
  client::Cluster::Task after_id_;              // of a `leave` that waits for the member id
  std::map<std::string, OtherHost> peers_;      // of the table in force, by host id
  std::optional<MemberAssignment> pending_;     // a table that is not in force yet
  std::optional<Clock::time_point> failed_at_;  // when the coordinator was last found away
  std::optional<Clock::time_point> write_due_;  // if it stays away until then
  std::optional<std::string> conflicts_with_;   // of the last assignment, if that was a refusal
  std::deque<client::Cluster::Task> unconfirmed_;
  std::string trouble_;
};

Membership::Membership(client::Cluster& cluster, client::Routes& routes, MembershipConfig config,
                       Host own, MembershipEvents events)
    : member_(std::make_shared<Member>(cluster, routes, std::move(config), std::move(own),
                                       std::move(events))) {
  member_->join();
}

Membership::~Membership() { member_->stop(); }

void Membership::update(const Host& own) { member_->update(own); }
void Membership::unreachable(const std::string& id) { member_->unreachable(id); }
void Membership::confirm(client::Cluster::Task done) { member_->confirm(std::move(done)); }
void Membership::leave(client::Cluster::Task done) { member_->leave(std::move(done)); }

}  // namespace muster::kafka_store
