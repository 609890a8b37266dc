// Everything of one run: hosts on a store with faults, clients, topics, time; one seed decides
// what happens next. Invariants are checked after every step, convergence once it is quiet. Tests
// only.
#pragma once

#include <muster/protocol/messages/steer_group_request.hpp>

#include <memory>

#include "classic_member.hpp"
#include "consumer_member.hpp"
#include "streams_member.hpp"

namespace muster::simulation {

// Whose groups a world has: consumers' of both protocols, or of Streams applications with a few of
// the others among them.
enum class Populace { consumers, streams, share };  // the last one lives in a ShareWorld

class World {
 public:
  explicit World(std::uint64_t seed, Populace populace = Populace::consumers, bool is_loud = false,
                 Hosts hosts = Hosts::one);
  ~World() { host_.stop(); }
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  // Some rounds of chaos, each followed by quiet. What went wrong; empty: nothing did.
  std::string run();
  const Trace& trace() const { return host_.trace; }
  Trace& trace() { return host_.trace; }
  Deployment& deployment() { return host_; }

 private:
  // A static member that will be back under another id.
  struct Return {
    std::int64_t at;
    MemberSpec spec;
  };
  struct MemberView {
    std::int32_t epoch = 0;
    Partitions assigned;
    std::string regex;
    bool is_classic = false;
  };
  struct GroupView {
    std::string state;
    // Fixed for a run: what its classic members speak, if it may have any.
    std::optional<Speaks> classic;
    bool had_classic = false;  // epochs may have begun anew
    bool is_classic = false;
    std::int32_t epoch = 0;
    std::int32_t assignment_epoch = 0;
    std::map<std::string, MemberView> members;
  };

  struct StreamsMemberView {
    std::int32_t epoch = 0;
    std::int32_t topology_epoch = 0;
    OwnedTasks tasks;
    OwnedTasks target;
  };
  struct StreamsView {
    std::string state;
    std::int32_t epoch = 0;
    std::int32_t assignment_epoch = 0;
    std::map<std::string, StreamsMemberView> members;
  };

  static SimSettings settings_of(std::uint64_t seed, Hosts hosts);
  void connect_observer();
  void make_groups();
  void set_faults();
  void set_faults(SimHost& host);
  bool failed() const { return !host_.trace.violation().empty(); }

  // world.cpp: what goes on.
  void step();
  bool step_host();
  bool step_host(SimHost& host);
  bool run_job(SimHost& host, bool patiently);
  bool acknowledge(SimHost& host);
  bool create_topics(SimHost& host);
  bool step_member();
  void pass_time();
  std::int64_t next_due() const;
  void calm_down();
  // Sessions, rebalances and back-offs have ended by then.
  static constexpr std::int64_t quiet_ms = 150000;
  void quiet(std::int64_t for_ms);

  // world_happenings.cpp: what happens.
  void happen();
  void happen_to_topics();
  void happen_to(Member& member);
  void add_member(MemberSpec spec);
  void add_some_member();
  void end(Member& member);
  void come_back(MemberSpec spec);
  void bring_back();
  std::string some_group();
  std::vector<std::string> some_topics();
  void speak_some_protocol(MemberSpec& spec);

  // world_assignors.cpp: swapping assignors.
  void happen_to_assignors();
  void rebalance(const std::string& group, const std::string& assignor);
  std::string check_assignor(const std::string& group);
  bool has_assignor_config(const std::string& group);

  // world_steering.cpp: pauses, drains and live resets.
  void happen_to_steering();
  // Returns the group's state, or nothing after a refusal. Only while it is quiet.
  std::optional<host::Buffer> steer_and_wait(const protocol::SteerGroupRequest& message);
  void steer(const protocol::SteerGroupRequest& message);
  // Returns a GroupSteering. Only while it is quiet.
  host::Buffer read_steering(const std::string& group);
  void restart_under_drain(Member& member);
  void check_steered_groups();
  void check_and_end_steering();
  void check_live_reset();

  // world_settling.cpp: who must have what, once it is quiet.
  void check_settled(const std::string& group, const std::vector<const Member*>& members);
  void check_settled(const std::string& group, const std::vector<const StreamsMember*>& members);

  // world_streams.cpp: what happens to Streams applications.
  bool is_streams(const std::string& group) const { return apps_.contains(group); }
  void happen_to_app();
  void set_config(const std::string& group, const std::string& name,
                  const std::optional<std::string>& value);
  void become_instance(MemberSpec& spec);
  void renew_instance(MemberSpec& spec);
  void mend_topics();
  void roll_instances();
  host::Buffer list_changelog_offsets(const muster_request& request);
  void wait_for_warmups();

  // streams_checks.cpp: what must hold of them.
  void check_tasks();
  void describe_streams(const std::string& group);
  void on_streams_described(host::Bytes body);
  void check_routes(const std::string& group, const std::vector<const StreamsMember*>& members);
  void check_streams_group(const std::string& group);
  void check_streams_member(const StreamsMember& member, const StreamsView& view);
  void check_replicas(const std::string& group, const std::vector<const StreamsMember*>& members);
  std::vector<const StreamsMember*> streams_members(const std::string& group) const;

  // world_checks.cpp: what must hold.
  void check_owners();
  const Member* rival(const Member& of, const TopicPartition& one) const;
  void describe(const std::string& group);
  void on_described(host::Bytes body);
  void describe_classic(const std::string& group);
  void on_classic_described(host::Bytes body);
  void fetch(const std::string& group);
  void on_fetched(host::Bytes body, const std::map<OffsetKey, std::uint64_t>& floors,
                  bool must_succeed);
  bool is_newest_view(const std::string& group);
  void check_converged();
  void check_group(const std::string& group);
  void check_reload();
  void check_listing();
  void check_rolling_restart();

  Random random_;
  std::unique_ptr<Deployment> deployment_;
  Deployment& host_ = *deployment_;
  Network& network_ = host_.network();
  Topics topics_{host_.trace, [this](auto change) { host_.on_every_host(std::move(change)); }};
  OffsetLedger ledger_;
  Surroundings around_;
  ConnectionId observer_ = 0;
  std::vector<std::unique_ptr<Member>> members_;
  std::vector<Return> returns_;
  std::map<std::string, GroupView> groups_;
  std::map<std::string, StreamsApp> apps_;
  std::map<std::string, StreamsView> streams_;
  std::map<std::shared_ptr<host::Job>, std::int64_t> lying_since_;
  std::map<std::string, std::uint64_t> described_in_;  // the highest shard epoch, by group
  std::uint64_t checked_changes_ = 0;
  int made_ = 0;
  Populace populace_;
  bool is_chaos_ = false;
  bool has_swaps_ = false;
  bool has_steering_ = false;
  bool has_slow_assignors_ = false;
  int faults_left_ = 0;  // of assignors
};

}  // namespace muster::simulation
