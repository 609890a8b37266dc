// What a shard commits, shown as records of the internal topics (option internal.topics.mirror).
// Nothing is ever read back from there.
#pragma once

#include "runtime/bytes.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace muster::host {

struct MirrorRecord {
  std::string topic;
  std::string partition_key;  // chooses the partition, unless `partition` is set
  std::optional<std::uint32_t> partition;
  Buffer key;
  std::optional<Buffer> value;  // none: a tombstone
};

// [any] One shard's records come in its order, after they are durable.
class Mirror {
 public:
  virtual ~Mirror() = default;
  // Called once, on any thread, unless the host stops first. False: a record is not in its topic.
  using Done = std::function<void(bool written)>;
  // `records` is not empty.
  virtual void append(std::uint32_t shard, std::vector<MirrorRecord> records, Done done) = 0;
};

}  // namespace muster::host
