// Members that have left a group since its record was written. That record is large and changes
// only when a rebalance ends, so each departure has a small record of its own until then. [shard]
#pragma once

#include <muster/protocol/types.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <map>
#include <set>
#include <string>

namespace muster::classic {

// The key has the group id and the member id as strings. The value is an int16 version, 0.
inline constexpr std::int16_t departure_type = 0x3070;

class Departures {
 public:
  using Members = std::set<std::string, std::less<>>;

  // Returns false if the record has another type. Throws Failure(MUSTER_CORRUPT) if it is
  // malformed.
  bool replay(const sdk::Replayed& replayed);

  [[nodiscard]] const std::map<std::string, Members, std::less<>>& all() const { return groups_; }
  [[nodiscard]] const Members& of(std::string_view group) const;

  void add(std::string_view group, std::string_view member, sdk::Decision& decision) const;
  void clear(std::string_view group, sdk::Decision& decision) const;

 private:
  std::map<std::string, Members, std::less<>> groups_;
};

// Shows only the records that Kafka has.
void mirror(sdk::Bytes key, std::optional<sdk::Bytes> value, sdk::MirrorSink& out);

}  // namespace muster::classic
