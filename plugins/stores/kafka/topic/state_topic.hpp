// The topic of one space: its identity, and the leaders of its partitions.
//
// It asks for the metadata of this topic alone, which stays cheap in a large cluster. Only the
// cluster's thread may use it, and it must outlive that thread.
#pragma once

#include <map>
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

  // Both are optional.
  struct Events {
    // Another cluster has appeared at the upstream's address. No partition has a leader any more.
    std::function<void(const std::string& why)> other_cluster{};
    // The topic was deleted. No partition has a leader until a usable topic has its name again.
    std::function<void(const std::string& why)> deleted{};
  };

  StateTopic(client::Cluster& cluster, std::string name, Events events)
      : cluster_(cluster), name_(std::move(name)), events_(std::move(events)) {}

  // For readers. Fails if the topic does not exist, or was made for another number of shards than
  // `shards`, unless that is 0. Partitions that were added later are ignored.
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

  // The state is known to have been in the topic with this id.
  void remember(const protocol::Uuid& id) { remembered_ = id; }
  // The id of a deleted topic that had the state, or zero.
  [[nodiscard]] protocol::Uuid lost_id() const {
    if (!former_ids_.empty()) return former_ids_.back();
    return remembered_ == id_ ? protocol::Uuid{} : remembered_;
  }

  [[nodiscard]] client::Cluster& cluster() const { return cluster_; }
  [[nodiscard]] const std::string& name() const { return name_; }
  // Why no broker has responded for several seconds, or an empty string.
  [[nodiscard]] const std::string& outage() const { return outage_; }
  // These two are as of the last refresh.
  [[nodiscard]] bool exists() const { return !id_.is_zero(); }
  [[nodiscard]] const std::map<std::int32_t, client::Address>& brokers() const { return brokers_; }
  // These are valid after `find` or `prepare` has succeeded.
  [[nodiscard]] const protocol::Uuid& id() const { return id_; }
  [[nodiscard]] std::uint32_t partitions() const {
    return static_cast<std::uint32_t>(leaders_.size());
  }
  // Whether the topic exists, but was made for another number of shards.
  [[nodiscard]] bool has_other_count() const { return has_other_count_; }
  [[nodiscard]] std::size_t replicas() const { return replicas_; }  // the fewest of any partition
  // These two are valid after `prepare` or `rehearse` has succeeded.
  [[nodiscard]] std::uint64_t max_write_bytes() const { return record_batch_limit(configs_); }
  [[nodiscard]] std::vector<std::string> drawbacks() const;  // of settings that are safe
  [[nodiscard]] Leader leader(std::uint32_t partition) const {
    return other_cluster_ || partition >= leaders_.size() ? Leader{} : leaders_[partition];
  }

 private:
  using Clock = std::chrono::steady_clock;

  void check_existing(std::uint32_t shards, TopicDone done);
  void send_refresh();
  void note_contact(const client::Failure* failure);
  client::Result<void> adopt(const protocol::MetadataResponse& response);
  client::Result<void> not_listed(std::int16_t error_code);
  void forget(const std::string& why);
  void check_partitions(std::uint32_t shards, TopicDone done);
  [[nodiscard]] client::Result<void> wrong_count(std::size_t found, std::uint32_t shards) const;
  [[nodiscard]] client::Result<void> check_rights() const;

  client::Cluster& cluster_;
  const std::string name_;
  const Events events_;

  std::optional<std::string> cluster_id_;
  protocol::Uuid id_{};  // zero until a broker has listed the topic, and after its deletion
  std::vector<protocol::Uuid> former_ids_;
  protocol::Uuid remembered_{};
  std::uint32_t shards_ = 0;  // that the topic is known to be for
  std::vector<Leader> leaders_;
  std::map<std::int32_t, client::Address> brokers_;
  std::size_t replicas_ = 0;
  TopicConfigs configs_;
  std::int32_t authorized_operations_ = 0;
  std::optional<Clock::time_point> missing_since_;
  std::optional<Clock::time_point> failing_since_;
  std::string outage_;
  std::optional<std::string> other_cluster_;
  bool created_ = false;
  bool has_other_count_ = false;

  std::vector<TopicDone> waiting_;
  bool refresh_wanted_ = false;
  bool refreshing_ = false;  // includes the pause after a request
};

}  // namespace muster::kafka_store
