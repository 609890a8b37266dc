// The keys and values of the durable log. Keys of a partition begin with its topic's id and its
// number and sort by what follows, big-endian. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <muster/protocol/types.hpp>

#include "log/log.hpp"

namespace muster::embedded {

// Of one partition.
class PartitionKeys {
 public:
  PartitionKeys(const protocol::Uuid& topic, std::int32_t partition);

  // Where the log starts and ends.
  std::string bounds() const { return 's' + prefix_; }
  // The end offsets that are known to be synced and to be written, encoded like bounds.
  std::string ends() const { return 'e' + prefix_; }
  // In which run of the machine it was last written.
  std::string boot() const { return 'v' + prefix_; }
  // How far it is compacted.
  std::string cleaned() const { return 'k' + prefix_; }
  // The producers when a trim last emptied the log: its end offset, and then a producer snapshot.
  std::string producers() const { return 'r' + prefix_; }
  // The aborted range whose marker has this offset.
  std::string aborted(std::int64_t offset) const;

 private:
  std::string prefix_;
};

// All that belongs to a topic: [first, last).
struct KeyRange {
  std::string first;
  std::string last;
};
KeyRange keys_of(const protocol::Uuid& topic);

std::string to_value(const LogOffsets& bounds);
std::optional<LogOffsets> bounds_value(std::string_view value);
std::string to_value(const AbortedRange& range);
std::optional<AbortedRange> aborted_value(std::string_view value);
std::string to_value(std::int64_t number);
std::optional<std::int64_t> number_value(std::string_view value);

}  // namespace muster::embedded
