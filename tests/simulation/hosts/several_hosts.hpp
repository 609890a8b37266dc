// Several hosts with real routers on one fenced store. This class plays the parts that host/service
// and the Kafka store have in a real deployment: it starts and stops processes, hands out tables,
// and claims and gives up shards, each after a delay from the seed.
//
// A host goes through these states: it starts and joins the group; it may be paused, or expelled
// while it runs on; it crashes, or it leaves in order by giving up its shards, draining its clients
// and closing its router. Tests only; one thread.
#pragma once

#include "dispatch/cluster/router.hpp"
#include "simulation/deployment.hpp"

#include "owner_table.hpp"
#include "peer_links.hpp"
#include "request_audit.hpp"

namespace muster::simulation {

class SeveralHosts final : public Deployment {
 public:
  SeveralHosts(const SimSettings& settings, bool has_fencing, Pace pace);
  ~SeveralHosts() override { stop(); }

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
  void start_chaos() override { delays_ = Delays::long_ones; }
  bool step() override;
  bool is_connected() const override;
  void start_rolling_restart() override;
  bool is_restarting() const override { return delays_ == Delays::short_ones; }
  void check_at_rest() override;
  void check_end() override;

 private:
  enum class Delays : std::uint8_t { none, short_ones, long_ones };
  enum class Phase : std::uint8_t { serving, leaving, draining, ended };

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

  SimSettings settings_;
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
