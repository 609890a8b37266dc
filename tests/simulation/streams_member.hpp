// A member as Kafka Streams 4.4 has one (KIP-1071), with random patience: it joins with its
// topology, takes and gives up tasks, reports how far its state is, rolls to a new topology with
// the application, and gets up again after errors. One thread.
#pragma once

#include "member.hpp"
#include "streams_app.hpp"

namespace muster::simulation {

struct OwnedTasks {
  TaskSet active;
  TaskSet standby;
  TaskSet warmup;
  friend bool operator==(const OwnedTasks&, const OwnedTasks&) = default;
  bool includes(const OwnedTasks& other) const;
  std::string text() const;
};

class StreamsMember final : public Member {
 public:
  StreamsMember(Surroundings& around, MemberSpec spec, StreamsApp& app)
      : Member(around, std::move(spec)), app_(app) {}

  void leave(bool comes_back) override;
  void subscribe(std::vector<std::string>) override {}
  // Tells everybody to go, by way of the group.
  void shut_application_down();
  bool is_joined() const override { return epoch_ > 0; }
  std::int32_t epoch() const override { return epoch_; }

  const OwnedTasks& tasks() const { return tasks_; }
  // When it has applied its last assignment, or will.
  std::int64_t applies_at() const { return revoked_at_; }
  bool is_stale() const { return spec().streams.topology_epoch < app_.newest(); }
  // What its last answer said besides tasks: the statuses' codes.
  const std::set<int>& statuses() const { return statuses_; }
  using Routes = std::map<std::pair<std::string, std::int32_t>, std::string>;  // hosts by partition
  const Routes& routes() const { return routes_; }

 private:
  using Request = protocol::StreamsGroupHeartbeatRequest;

  static constexpr std::int64_t session_timeout_ms = 45000;
  static constexpr std::int32_t join_epoch = 0;
  static constexpr std::int32_t leave_epoch = -1;
  static constexpr std::int32_t static_leave_epoch = -2;

  struct Sent {
    std::int64_t at;
    std::optional<OwnedTasks> told;  // what it said it owns
    bool was_gaining = false;
  };
  struct Answered {
    std::int32_t epoch;
    std::optional<OwnedTasks> assigned;
  };

  void act() override;
  void on_new_connection() override;
  std::int64_t sure_until() const override;
  std::optional<std::int64_t> revokes_at() const override {
    return pending_ ? std::optional(revoked_at_) : std::nullopt;
  }
  void finish_revocation() override;
  std::int16_t commit_version() override { return around_.random.below(2) == 0 ? 9 : 10; }

  Request basic_request() const;
  void introduce(Request& message) const;
  void restore();
  void report_offsets(Request& message);
  void own_tasks(OwnedTasks tasks);

  void on_beat(host::Bytes body, const Sent& sent);
  void on_success(const Answered& answer, const Sent& sent);
  void on_error(std::int16_t error, std::string_view why);
  void take(const OwnedTasks& assigned);
  void rejoin();
  // The thread dies; another may take its place.
  void die(const std::string& why);

  StreamsApp& app_;
  bool sends_everything_ = true;
  bool tells_owned_ = false;
  bool is_gaining_ = false;  // `pending_` is applied late, whatever it is told meanwhile
  bool shuts_down_ = false;
  std::int32_t epoch_ = join_epoch;
  std::int32_t highest_epoch_ = 0;
  std::int32_t endpoint_epoch_ = -1;
  OwnedTasks tasks_;
  OwnedTasks assigned_;                // newest the coordinator told
  std::optional<OwnedTasks> pending_;  // assigned, but first the others must be given up
  std::int64_t revoked_at_ = 0;        // when `pending_` is taken
  std::set<int> statuses_;
  Routes routes_;
  using Offsets = std::map<Task, std::int64_t>;
  Offsets restored_;  // of the state on its disk
  std::optional<Offsets> sent_offsets_;
  std::optional<Offsets> sent_ends_;
  std::int64_t restored_at_ = 0;
  std::int64_t reported_at_ = 0;
  std::int64_t report_interval_ms_ = 0;
  std::int64_t acceptable_lag_ = 0;

  std::int64_t last_good_sent_at_ = 0;
  bool is_waiting_ = false;                   // for an answer
  bool has_missed_answers_ = false;           // since the last success
  std::optional<std::int64_t> unsure_since_;  // oldest heartbeat after the last success
  // The coordinator waits for tasks at most since.
  std::optional<std::int64_t> revoking_since_;
};

}  // namespace muster::simulation
