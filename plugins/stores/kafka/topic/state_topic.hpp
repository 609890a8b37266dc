// The topic of one space: its identity, and the leaders of its partitions.
//
// It asks for the metadata of this topic alone, which stays cheap in a large cluster. Only the
// cluster's thread may use it, and it must outlive that thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "topic/administration.hpp"

namespace muster::protocol {
struct MetadataResponse;
}

namespace muster::kafka_store {

class StateTopic {
 public:
  struct Leader {
    std::int32_t node = -1;  // -1 if there is none
    std::int32_t epoch = -1;
  };

  // `on_replaced` runs once if the topic is deleted, or if its id or the cluster's changes. From
  // then on no partition has a leader.
  StateTopic(client::Cluster& cluster, std::string name,
             std::function<void(const std::string& why)> on_replaced)
      : cluster_(cluster), name_(std::move(name)), on_replaced_(std::move(on_replaced)) {}

  // For readers. Fails if the topic does not exist, or has another number of partitions than
  // `shards`, unless that is 0.
  void find(std::uint32_t shards, TopicDone done);
  // For owners. Creates the topic if it does not exist, and checks its partitions, its settings and
  // the service principal's rights. Call it again after a failure without Cause::settings.
  void prepare(std::uint32_t shards, TopicDone done);
  // As `prepare`, but a topic that does not exist is only validated.
  void rehearse(std::uint32_t shards, TopicDone done);
  // Reads the settings again, and fails if they are unsafe.
  void check_settings(TopicDone done);
  // Looks the leaders up again. Concurrent callers share a request that is sent after their call.
  void refresh(TopicDone done = nullptr);

  [[nodiscard]] client::Cluster& cluster() const { return cluster_; }
  [[nodiscard]] const std::string& name() const { return name_; }
  // Why no broker has responded for several seconds, or an empty string.
  [[nodiscard]] const std::string& outage() const { return outage_; }
  // These are valid after `find` or `prepare` has succeeded.
  [[nodiscard]] const protocol::Uuid& id() const { return id_; }
  [[nodiscard]] std::uint32_t partitions() const {
    return static_cast<std::uint32_t>(leaders_.size());
  }
  [[nodiscard]] std::size_t replicas() const { return replicas_; }  // the fewest of any partition
  // These two are valid after `prepare` or `rehearse` has succeeded.
  [[nodiscard]] std::uint64_t max_write_bytes() const { return record_batch_limit(configs_); }
  [[nodiscard]] std::vector<std::string> drawbacks() const;  // of settings that are safe
  [[nodiscard]] Leader leader(std::uint32_t partition) const {
    return replaced_ ? Leader{} : leaders_.at(partition);
  }

 private:
  using Clock = std::chrono::steady_clock;

  void check_existing(std::uint32_t shards, TopicDone done);
  void send_refresh();
  void note_contact(const client::Failure* failure);
  client::Result<void> adopt(const protocol::MetadataResponse& response);
  client::Result<void> not_listed(std::int16_t error_code);
  client::Result<void> replace(const std::string& why);
  [[nodiscard]] client::Result<void> check_partitions(std::uint32_t shards) const;
  [[nodiscard]] client::Result<void> check_rights() const;

  client::Cluster& cluster_;
  const std::string name_;
  const std::function<void(const std::string&)> on_replaced_;

  std::optional<std::string> cluster_id_;
  protocol::Uuid id_{};  // zero until a broker has listed the topic
  std::vector<Leader> leaders_;
  std::size_t replicas_ = 0;
  TopicConfigs configs_;
  std::int32_t authorized_operations_ = 0;
  std::optional<Clock::time_point> missing_since_;
  std::optional<Clock::time_point> failing_since_;
  std::string outage_;
  std::optional<std::string> replaced_;
  bool created_ = false;

  std::vector<TopicDone> waiting_;
  bool refresh_wanted_ = false;
  bool refreshing_ = false;  // includes the pause after a request
};

}  // namespace muster::kafka_store
