// What a shard remembers of transactions: pending offsets, their producers, and the commits that
// wait for the transaction coordinator. Only replay writes it. [shard]
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <muster/protocol/types.hpp>

namespace muster::offsets {

struct OffsetPlace;

struct PendingKey {
  std::string group;
  std::string topic;
  std::int32_t partition = 0;
  std::int64_t producer_id = 0;

  [[nodiscard]] OffsetPlace place() const;
  friend auto operator<=>(const PendingKey&, const PendingKey&) = default;
};

// The rank of a plain commit, which is later than everything that is pending.
inline constexpr std::int64_t latest_rank = std::numeric_limits<std::int64_t>::max();

// An offset that a transaction has committed and that waits for the transaction's marker.
struct PendingOffset {
  // Orders the pending offsets of one partition: the latest has the highest rank.
  std::int64_t rank = 0;
  // A later commit has taken effect, so the marker discards this one. It is unstable until then.
  bool superseded = false;
  protocol::Uuid topic_id;
  protocol::Buffer value;  // of the OffsetCommit record that a commit marker writes
};

class PendingOffsets {
 public:
  using Map = std::map<PendingKey, PendingOffset>;
  using Entry = Map::value_type;
  using Range = std::ranges::subrange<Map::const_iterator>;

  void put(const PendingKey& key, PendingOffset offset);
  void erase(const PendingKey& key);

  [[nodiscard]] const Map& all() const { return offsets_; }
  // One entry per producer.
  [[nodiscard]] Range at(const OffsetPlace& place) const;
  [[nodiscard]] Range of_group(std::string_view group) const;
  [[nodiscard]] std::vector<const Entry*> of_producer(std::int64_t producer_id) const;

 private:
  struct ByKey {
    bool operator()(const Entry* left, const Entry* right) const {
      return left->first < right->first;
    }
  };

  Map offsets_;
  std::map<std::int64_t, std::set<const Entry*, ByKey>> by_producer_;
};

// What a partition leader in Kafka knows of a producer, without sequence numbers.
struct Producer {
  std::int16_t epoch = -1;
  std::int32_t coordinator_epoch = -1;
  bool in_transaction = false;  // from its first pending offset until the marker
  std::int64_t updated_ms = 0;
};

// A parked TxnOffsetCommit.
struct WaitingCommit {
  std::int64_t producer_id = 0;
  std::int16_t producer_epoch = 0;
  // A marker has arrived since the coordinator was asked, so its response proves nothing.
  bool overtaken = false;
  std::int16_t version = 0;
  std::string principal;
  std::string client_host;
  protocol::Buffer body;
};

struct Transactions {
  PendingOffsets pending;
  std::map<std::int64_t, Producer> producers;
  std::map<std::uint64_t, WaitingCommit> waiting;  // by token; noted

  // A producer that the shard does not know has epoch -1.
  [[nodiscard]] Producer producer(std::int64_t id) const {
    const auto found = producers.find(id);
    return found == producers.end() ? Producer{} : found->second;
  }
};

}  // namespace muster::offsets
