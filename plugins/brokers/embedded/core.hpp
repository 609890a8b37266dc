// What every API of the broker works with, and the small things they all do. Any thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <string_view>
#include <utility>

#include <base/log_throttle.hpp>
#include <base/threads.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/sdk/broker.hpp>

#include "apis/fetch_waits.hpp"
#include "log/log.hpp"
#include "partition/group_commit.hpp"
#include "settings.hpp"
#include "topics/metadata_storage.hpp"
#include "topics/retention.hpp"
#include "topics/topic_registry.hpp"

namespace muster::embedded {

using protocol::Error;

// Ids for idempotent producers, taken from the storage a block at a time.
class ProducerIds {
 public:
  using Take = std::move_only_function<void(Stored<std::int64_t>)>;

  ProducerIds(MetadataStorage& metadata, bool durable);
  // With a durable storage, `take` runs on a thread of this object, because a block needs a sync.
  void next(Take take);

 private:
  static constexpr std::int64_t block_size = 1000;

  Stored<std::int64_t> take_from_block();

  MetadataStorage& metadata_;
  const bool durable_;
  std::mutex mutex_;  // guards the next two
  std::int64_t next_ = 0;
  std::int64_t block_end_ = 0;
  base::TaskQueue thread_;
};

class AccessControl;
class Cleaner;
class FetchSessions;
class Logins;
class ProduceWaits;

struct Core {
  Core(const sdk::Host& host, const sdk::Options& options);
  ~Core();
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  // Kafka's name of the one cluster resource.
  static constexpr std::string_view cluster_name = "kafka-cluster";

  bool allowed(const sdk::Request& request, sdk::Operation operation, sdk::Resource type,
               std::string_view name) const {
    return host.allowed({request.principal(), request.client_host()}, operation, type, name);
  }
  bool may(const sdk::Request& request, sdk::Operation operation, std::string_view topic) const {
    return allowed(request, operation, sdk::Resource::topic, topic);
  }
  bool may_cluster(const sdk::Request& request, sdk::Operation operation) const {
    return allowed(request, operation, sdk::Resource::cluster, cluster_name);
  }
  // Once: a disk that stays full would be told with every request.
  void report(std::string_view what, const StorageError& error) const {
    if (!error.what.empty()) host.error(what, error.what);
  }
  // As the bits of AclOperation, which responses carry as "authorised operations".
  std::int32_t topic_operations(const sdk::Request& request, std::string_view topic) const;
  std::int32_t cluster_operations(const sdk::Request& request) const;

  const sdk::Host host;
  const Settings settings;
  const std::shared_ptr<MetadataStorage> metadata;
  const std::shared_ptr<LogStorage> logs;
  const std::unique_ptr<AccessControl> access;
  const std::unique_ptr<Logins> logins;
  TopicRegistry topics;
  ProducerIds producer_ids;
  Retention retention;
  const std::unique_ptr<Cleaner> cleaner;
  const std::unique_ptr<FetchSessions> fetch_sessions;
  FetchWaits waits;
  // After `waits`, because the threads of these two wake fetches.
  GroupCommit group_commit;
  const std::unique_ptr<ProduceWaits> produce_waits;
  // For the warning that no plugin coordinates transactions.
  base::LogThrottle no_coordinator_log{1, 60'000};

 private:
  // One storage may be both.
  struct Storage {
    std::shared_ptr<MetadataStorage> metadata;
    std::shared_ptr<LogStorage> logs;
  };
  static Storage open_storage(const sdk::Host& host, const Settings& settings);
  Core(const sdk::Host& host, const Settings& settings);
  Core(const sdk::Host& host, const Settings& settings, const Storage& storage);
};

// As Kafka makes topic and cluster ids.
protocol::Uuid random_uuid(const sdk::Host& host);
std::filesystem::path log_folder(const sdk::Host& host, const Settings& settings);

inline constexpr std::string_view cluster_denied = "Cluster authorization failed.";

// Sends a response message.
template <class Message>
void reply(const sdk::Request& request, sdk::Answer& answer, const Message& message) {
  answer.owned(encode_message(message, request.version()));
}

}  // namespace muster::embedded
