// One open space: its topic, its shards, and who is to own them.
//
// A space first prepares its topic. A shared space then joins the hosts' group and follows its
// tables. It keeps trying while the upstream is down, creates the topic again if that is deleted,
// and reports a fault that only an operator can cure through `refused`. An unshared space checks
// that the group is empty and takes every shard, once: a later claim means that hosts have started,
// and it must not depose them.
//
// Only the store's thread may use it, except where a function says otherwise. It must outlive that
// thread.
#pragma once

#include <atomic>
#include <mutex>

#include <base/log_throttle.hpp>
#include <muster/sdk/shared_store.hpp>

#include "broker_pings.hpp"
#include "hosts/membership.hpp"
#include "owned_shards.hpp"
#include "topic/stored_id.hpp"

namespace muster::kafka_store {

struct Sharing {
  Host own;
  sdk::SharingEvents events;
};

inline sdk::Peer to_peer(const Host& host) {
  return {host.id,
          host.address,
          host.requirements,
          {host.details.begin(), host.details.end()},
          host.flags & ~compression_flags};
}

struct SpaceSetup {
  std::string space;
  std::string topic;  // also the name of the hosts' group
  std::uint32_t shards = 0;
  sdk::StoreEvents events;
  std::optional<Sharing> sharing;
  LogSettings log;
};

class Space {
 public:
  // Gets nothing if the space is open.
  using Opened = std::move_only_function<void(std::optional<sdk::Failure>)>;

  // Any thread.
  Space(const sdk::Host& host, client::Cluster& cluster, client::Routes& routes, SpaceSetup setup);

  // A shared space is open when its topic is usable, or when the upstream has been unreachable for
  // a few seconds. An unshared one is open when it has gained all shards.
  void open(Opened done);
  // Releases the shards without an event, and leaves the group.
  void close(client::Cluster::Task done);
  void update(const Host& own);
  void unreachable(const std::string& id);

  [[nodiscard]] OwnedShards& shards() { return shards_; }
  // Any thread.
  [[nodiscard]] std::uint32_t shard_count() const { return setup_.shards; }
  [[nodiscard]] std::uint64_t batch_limit() const { return commit_limit_; }
  [[nodiscard]] std::string not_ready() const;

 private:
  void prepare();
  void prepared(const client::Result<void>& result);
  void join();
  void assigned(const Table& table);
  void take_all();
  void tick();
  void check_settings();
  void topic_deleted(const std::string& why);
  void create_topic_again();
  void report_contacts();
  [[nodiscard]] OwnedShards::Hooks shard_hooks();
  void report_open(std::optional<sdk::Failure> failure);
  void refuse(const sdk::Failure& why);
  void report_trouble(const std::string& why);
  void publish();

  const sdk::Host host_;
  client::Routes& routes_;
  SpaceSetup setup_;
  StateTopic topic_;
  StoredId stored_id_;
  StoredEnds stored_ends_{host_, topic_, routes_};
  OwnedShards shards_;
  std::optional<Membership> membership_;
  BrokerPings pings_{host_, topic_.cluster()};

  Opened opened_;  // empty once it has been called
  Partition::Clock::time_point started_at_;
  bool ended_ = false;
  bool has_table_ = false;
  Partition::Clock::time_point table_at_;
  Partition::Clock::time_point confirmed_at_;
  bool is_deposed_ = false;   // in some shard, since the group last confirmed the table
  bool is_creating_ = false;  // the topic, after its deletion
  base::LogThrottle creation_log_{1, 30'000};
  std::uint64_t ticks_ = 0;
  std::string trouble_;  // why the topic or the hosts' group cannot be used now
  base::LogThrottle trouble_log_{1, 30'000};
  bool recovery_due_ = false;
  std::string unsafe_;  // the latest complaint about the topic's settings

  std::atomic<std::uint64_t> commit_limit_{max_commit_bytes};
  mutable std::mutex mutex_;  // guards not_ready_
  std::string not_ready_;
};

}  // namespace muster::kafka_store
