// Several hosts with real routers on one fenced store. This class plays the parts that host/service
// and the Kafka store have in a real deployment: it starts and stops processes, hands out tables,
// and claims and gives up shards, each after a delay from the seed.
//
// A host goes through these states: it starts and joins the group; it may be paused, or expelled
// while it runs on; it crashes, or it leaves in order by giving up its shards, draining its clients
// and closing its router. Tests only; one thread.
#pragma once

#include "dispatch/cluster/router.hpp"
#include "service/linkage/linkage.hpp"
#include "simulation/deployment.hpp"

#include "owner_table.hpp"
#include "peer_links.hpp"
#include "request_audit.hpp"

namespace muster::simulation {

class SeveralHosts : public Deployment {
 public:
  SeveralHosts(const SimSettings& settings, Hosts kind, Pace pace);
  ~SeveralHosts() override { SeveralHosts::stop(); }

  Network& network() override { return network_; }
  void on_every_host(std::function<void(SimHost&)> change) override;
  SimHost& owner_of(std::uint32_t shard) override;
  std::optional<std::uint64_t> load_serving(std::string_view group) override;
  void pass(std::int64_t ms) override;
  std::int64_t next_due() const override;
  void inject_fault() override;
  void calm_down() override;
  void reload(std::uint32_t shard, std::size_t landed) override;
  void stop() override;
  bool has_several_hosts() const override { return true; }
  void start_chaos() override;
  bool step() override;
  bool is_connected() const override;
  void start_rolling_restart() override;
  bool is_restarting() const override { return delays_ == Delays::short_ones && !is_watching_; }
  void check_at_rest() override;
  void check_end() override;

  // These are for a run with cuts, after `start_chaos`. Hosts are given by their numbers, which are
  // in the order of their ids. Broker 0 coordinates their group, and broker N % 3 leads shard N.
  static constexpr std::size_t brokers = 3;
  std::size_t host_count() const { return nodes_.size(); }
  const host::Linkage& linkage(std::size_t number) const { return nodes_[number]->linkage; }
  int times_aside(std::size_t number) const { return nodes_[number]->times_aside; }
  bool has_shards(std::size_t number) const;
  // With `writes_arrive`, only the broker's responses are lost.
  void cut_broker(std::size_t number, std::size_t broker, std::int64_t ms, bool writes_arrive);
  void freeze_broker(std::size_t broker, std::int64_t ms);
  // The coordinator responds only to pings, and no shard can be written.
  void stall_group(std::int64_t ms);
  void cut_hosts(std::size_t from, std::size_t to, std::int64_t ms, bool is_mutual);
  void hang(std::size_t number, std::int64_t ms);

 private:
  static constexpr std::int64_t hosts_session_ms = 6000;
  static constexpr std::int64_t lease_ms = 12'000;

  enum class Delays : std::uint8_t { none, short_ones, long_ones };
  enum class Phase : std::uint8_t { serving, leaving, draining, ended };

  struct BrokerCut {
    std::int64_t until_ms = 0;
    std::int64_t silent_from_ms = 0;  // as the host's pings find it
    std::int64_t silent_until_ms = 0;
    bool writes_arrive = false;
  };
  struct Node {
    std::size_t number = 0;
    std::string id;
    PeerLinks::Port* port = nullptr;
    std::unique_ptr<SimHost> host;
    std::unique_ptr<host::Router> router;
    Phase phase = Phase::serving;
    std::int64_t phase_since_ms = 0;
    OwnerTable table;  // the last one that it got
    std::int64_t last_table_due_ms = 0;
    std::int64_t ticked_at_ms = 0;
    std::int64_t away_until_ms = 0;  // it does not reach the group before then
    std::uint64_t last_connection = std::uint64_t{1} << 40;
    std::map<std::uint32_t, std::int64_t> deposed_at_ms;  // by shard
    std::function<void()> on_exit;
    // The rest is for a run with cuts.
    host::Linkage linkage;
    std::array<BrokerCut, brokers> cuts;
    bool is_in_group = true;       // at the coordinator, which may be ahead of the table
    std::int64_t heard_at_ms = 0;  // by the coordinator
    std::int64_t confirmed_at_ms = 0;
    std::map<std::uint32_t, host::Streak> without_log;  // by shard
    int times_aside = 0;
  };
  struct Event {
    Node* node;  // whose process runs it, or null
    std::function<void()> run;
  };

  // several_hosts.cpp: processes and time.
  Node& start(const std::string& address);
  void leave(Node& node);
  void go_on_leaving(Node& node);
  void end(Node& node, bool is_silent);
  void restart_next(std::size_t first_new);
  void list_running();
  void settle();
  std::int64_t delay(std::int64_t longest_ms);
  void after(std::int64_t ms, Node* node, std::function<void()> run);
  static bool can_run(const Event& event);
  // The processes that have not reached `phase`.
  std::vector<Node*> before(Phase phase) const;
  Node& node_of(const SimHost& host);
  void tell(const Node& node, const std::string& what) { trace.add(node.id + " " + what); }

  // several_hosts_owners.cpp: tables and claims.
  void join(Node& node);
  void expel(Node& node);
  void rebalance();
  void publish();
  void assign(Node& node, const OwnerTable& table);
  void follow_table(Node& node, std::uint32_t shard);
  void claim(Node& node, std::uint32_t shard);
  void give_up(Node& node, std::uint32_t shard, std::size_t landed);
  void unreachable(const Node& by, std::string_view id);

  // several_hosts_faults.cpp: faults, and what must hold after them.
  void crash(Node& node, std::size_t landed);
  void pause(Node& node);
  void resume(Node& node);
  void cut_off(Node& node);
  void disturb_links(const Node& from, const Node& to);
  void move_shard(std::uint32_t shard, const Node* to);
  void inject_lockstep_fault();
  void check_router(const Node& node);
  void count_paths(const Node& node);

  // several_hosts_cuts.cpp: the brokers, the hosts' group, and what the hosts make of them.
  void inject_cut();
  void pass_watching(std::int64_t ms);
  void watch(Node& node);
  void coordinate();
  bool reaches_group(const Node& node) const;
  bool reaches_log(const Node& node, std::uint32_t shard) const;

  SimSettings settings_;
  bool has_cuts_;
  bool is_watching_ = false;  // The hosts' Linkage runs, from a chaos until all are members again.
  std::int64_t watched_at_ms_ = 0;
  std::int64_t stalled_until_ms_ = 0;
  std::optional<std::int64_t> rebalance_due_ms_;
  Pace pace_;
  Random random_;
  host::RouterLimits limits_;
  Delays delays_ = Delays::none;
  std::shared_ptr<FaultStore::Disk> disk_ = std::make_shared<FaultStore::Disk>();
  std::vector<std::function<void(SimHost&)>> changes_;
  OwnerTable table_;  // the newest
  std::multimap<std::int64_t, Event> events_;
  std::set<std::pair<std::string, std::string>> ever_refused_;  // addresses: from, to
  std::size_t addresses_ = 0;
  RequestAudit audit_;
  Network network_;
  PeerLinks links_{*stage_, random_};
  // Those that have ended stay, because a world's broker may still hold their requests.
  std::vector<std::unique_ptr<Node>> nodes_;
};

}  // namespace muster::simulation
