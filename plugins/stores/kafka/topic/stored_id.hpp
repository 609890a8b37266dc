// Keeps the id of the state topic outside that topic, so that its deletion is noticed by hosts that
// did not run at the time. docs/state-topic.md says where.
//
// Only the store's thread may use it, and it must outlive that thread.
#pragma once

#include <filesystem>

#include <client/cluster_routes.hpp>
#include <muster/sdk/host.hpp>

#include "topic/state_topic.hpp"

namespace muster::kafka_store {

inline constexpr std::string_view lost_topic_advice =
    "restore a backup with `muster state import FILE --damaged`, or start afresh with "
    "`muster state discard --damaged`";

inline std::string id_group_of(const StateTopic& topic) { return topic.name() + ":id"; }

// What that group commits beside the metadata. It lies beyond every log's end, because some lag
// tools subtract even -1 from the end.
inline constexpr std::int64_t id_group_offset = 1'000'000'000'000'000;

// The shortest offsets.retention.minutes is twice as long.
inline constexpr std::chrono::seconds id_commit_interval{30};
inline constexpr std::chrono::seconds id_call_timeout{3};

template <class Request>
client::ClusterCall id_call(Request request, std::int16_t version) {
  client::ClusterCall call = client::cluster_call(std::move(request), version, version);
  call.timeout = id_call_timeout;
  return call;
}

class StoredId {
 public:
  StoredId(const sdk::Host& host, StateTopic& topic, client::Routes& routes);

  // Tells the topic the stored id, if there is one, and changes nothing. It fails with
  // Cause::settings if the upstream will not keep an id, and otherwise if a retry may find one.
  void recall(TopicDone done);
  // Call it each second after `recall`. It stores the topic's id, but first marks the shards that
  // were lost with an earlier topic.
  void keep(std::uint32_t shards);

 private:
  bool read_file();
  void fetch(TopicDone done);
  void mark_shards(std::uint32_t shards);
  void adopt(const protocol::Uuid& id);
  void commit();
  client::Result<void> verdict(std::int16_t error_code);

  const sdk::Host host_;
  StateTopic& topic_;
  client::Routes& routes_;
  const std::string group_;
  std::filesystem::path file_;  // empty without a data directory
  protocol::Uuid adopted_{};
  std::chrono::steady_clock::time_point commit_due_;
  bool is_busy_ = false;   // marks or a commit are in flight
  std::string complaint_;  // the latest one in the log
};

}  // namespace muster::kafka_store
