// The store that keeps each shard in a partition of a topic on the upstream, so that several hosts
// can share the shards. docs/state-topic.md describes the format and the protocol.
//
// This class takes the host's calls to the store's own thread, which runs everything else: the
// topic and its leaders (topic/), the hosts' group (hosts/), and a log for each owned shard (log/).
// Creating the store contacts nobody; only `open` creates a topic, joins or claims.
#pragma once

#include <atomic>
#include <list>
#include <map>
#include <mutex>

#include <muster/sdk/storage.hpp>
#include <upstream/access.hpp>
#include <upstream/deployment.hpp>

#include "space.hpp"

namespace muster::kafka_store {

class KafkaStore {
 public:
  static constexpr std::uint64_t max_batch_bytes = max_commit_bytes;
  static constexpr const char* batch_limit_name = "half of the state topic's max.message.bytes";
  static constexpr auto options = upstream::access_options_and(
      {upstream::cluster_name_option,
       sdk::bool_option("store.compression.enable")
           .by_default("true")
           .doc("Compress this host's writes to the state topic.")
           .since("0.1.0"),
       sdk::list_option("store.check.discard")
           .internal()
           .doc("Set by `muster plugin check` at its end: the scratch spaces to delete.")
           .since("0.1.0"),
       sdk::int_option("store.check.shards")
           .by_default("0")
           .internal()
           .doc("Set by `muster check`: the number of shards with which to try a start.")
           .since("0.1.0")});

  // Only tests pass `log`.
  KafkaStore(const sdk::Host& host, const sdk::Options& values, LogSettings log = {});
  ~KafkaStore();

  void open(const sdk::OpenSpace& request);
  void load(const sdk::ShardLife& life, sdk::RecordSink& out);
  void commit(const sdk::Batch& batch, sdk::CommitDone done);
  // The most bytes of keys and values in one commit that every open space's topic takes.
  [[nodiscard]] std::uint64_t batch_limit() const;
  // Writes nothing, since every host takes every request.
  void owner(const sdk::ShardId& /*id*/, sdk::BytesSink& /*out*/) const {}

  void share(const sdk::Peer& own, const sdk::SharingEvents& events);
  void update(const sdk::Peer& own);
  void unreachable(std::string_view id);
  void read(const sdk::ShardId& id, std::uint32_t shards, sdk::RecordSink& out);
  void reload();
  [[nodiscard]] std::vector<sdk::Peer> peers(std::string_view space);
  void replace(const sdk::ShardId& id, std::uint32_t shards, const sdk::Records& records);

  [[nodiscard]] std::string not_ready() const;
  // Checks the settings of the topic of `groups` and reads every shard. Hosts may be running.
  // With store.check.shards it finds out instead whether a host would start.
  static void verify(const sdk::Host& host, const sdk::Options& values,
                     const sdk::Findings& findings);
  // As `verify`, but fails if there is damage, which this store cannot repair.
  static void repair(const sdk::Host& host, const sdk::Options& values,
                     const sdk::Findings& findings);

 private:
  [[nodiscard]] Space& space_of(const sdk::ShardId& id) const;
  [[nodiscard]] std::vector<Space*> open_spaces() const;
  StateTopic& unopened_topic(std::string_view space);
  // Returns why the stored id is unknown, if it is. Only the first call for a topic asks.
  client::Result<void> recall_id(StateTopic& topic);
  bool is_deleted(StateTopic& topic);
  StateTopic& topic_to_read(std::string_view space, std::uint32_t shards);
  std::expected<StateSnapshot, Loss> read_shard(StateTopic& topic, std::uint32_t shard);
  void require_damage(StateTopic& topic, std::uint32_t shard);
  bool is_intact(const sdk::Findings& findings);
  void note_unreadable_shards(StateTopic& topic, std::uint32_t shards,
                              const sdk::Findings& findings);
  void try_start(std::uint32_t shards, const sdk::Findings& findings);
  void discard(const sdk::Strings& spaces);

  const sdk::Host host_;
  const std::string cluster_name_;
  const upstream::Access access_;
  LogSettings log_settings_;  // constant after the constructor
  client::Cluster cluster_;
  client::Routes routes_;
  std::atomic<bool> closing_{false};

  // Callbacks refer to the entries of these lists, so none is erased. Only the control thread
  // changes them.
  std::list<Space> spaces_;
  std::map<std::string, StateTopic, std::less<>> read_topics_;  // by space
  std::map<const StateTopic*, StoredId> stored_ids_;            // of those
  bool has_awaited_owners_ = false;                             // before the first `replace`

  mutable std::mutex mutex_;  // guards the next two
  std::map<std::string, Space*, std::less<>> open_;
  std::optional<Sharing> sharing_;
};

}  // namespace muster::kafka_store
