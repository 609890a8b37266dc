// Sends ListGroups to each shard by itself. The request as a whole fails while any shard loads, and
// silently leaves out a shard that this host does not have.
//
// Threads: [any]. A thread of normal priority enters the shards, one at a time, so that a caller of
// low priority never holds a shard.
#pragma once

#include <base/threads.hpp>

#include <atomic>
#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace muster::host {

class Dispatcher;
class Space;

class ShardLister {
 public:
  struct Lists {
    std::vector<std::uint8_t> response;           // the merged lists of the shards that responded
    std::map<std::uint32_t, std::string> failed;  // why the others did not
  };

  // `dispatcher` is used until `close`.
  ShardLister(Dispatcher& dispatcher, bool is_shared, bool relays);
  ~ShardLister() { close(); }

  // Whether each shard is loaded on this host now.
  [[nodiscard]] std::vector<bool> own_shards() const;
  // Whether other hosts have shards too.
  [[nodiscard]] bool is_shared() const { return is_shared_; }
  // Whether an upstream has the offsets. Shard 0 then also lists the upstream's groups.
  [[nodiscard]] bool relays() const { return relays_; }
  // Blocks until every shard has responded, or none has for a few seconds.
  [[nodiscard]] std::expected<Lists, std::string> list(const std::vector<bool>& shards,
                                                       std::int16_t version);
  // The type of each group of one shard, by id. Blocks like `list`. Nothing if the shard fails.
  [[nodiscard]] std::optional<std::map<std::string, std::string>> group_types(std::uint32_t shard);
  // [control] Fails the listings in progress and all later ones.
  void close();

 private:
  struct Round;

  Dispatcher& dispatcher_;
  Space& space_;
  const bool is_shared_;
  const bool relays_;
  std::atomic<bool> is_closed_{false};
  base::TaskQueue thread_;
};

}  // namespace muster::host
