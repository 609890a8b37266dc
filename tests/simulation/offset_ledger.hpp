// Which offsets a fetch may answer: of each partition's commits, in the order they reached the
// host, one that is not older than the newest that was confirmed. Tests only; one thread.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace muster::simulation {

struct OffsetKey {
  std::string group;
  std::string topic;
  std::int32_t partition;
  auto operator<=>(const OffsetKey&) const = default;
};

class OffsetLedger {
 public:
  // Each commit is known by its offset, which no other has.
  std::int64_t new_offset() { return ++last_offset_; }
  // `epoch` is the shard's, or 0 in a run with one host.
  void served(const OffsetKey& key, std::int64_t offset, std::uint64_t epoch);
  // Returns false if the commit was never served.
  bool confirmed(const OffsetKey& key, std::int64_t offset, std::uint64_t epoch);
  // Refused for a reason that is no failure: it cannot have been stored.
  void refused(const OffsetKey& key, std::int64_t offset);
  // A live reset may store its offset at any later time.
  std::int64_t new_reset_offset(const std::string& group) {
    reset_groups_.insert(group);
    return *resets_.insert(new_offset()).first;
  }
  bool was_reset(const std::string& group) const { return reset_groups_.contains(group); }
  // The topic is gone and may take its offsets with it.
  void forget(const std::string& topic) {
    forgotten_[topic] = order_;
    last_offset_at_deletion_[topic] = last_offset_;
  }

  // What a fetch that is served now must show, at least. A deposed owner need not show what its
  // successors have confirmed.
  std::uint64_t floor(const OffsetKey& key, std::uint64_t epoch) const;
  bool allows(const OffsetKey& key, std::uint64_t floor, std::int64_t offset) const;
  const std::map<OffsetKey, std::map<std::uint64_t, std::int64_t>>& all() const { return history_; }

 private:
  std::uint64_t order_of(const OffsetKey& key, std::int64_t offset) const;

  std::map<OffsetKey, std::map<std::uint64_t, std::int64_t>> history_;     // by order
  std::map<OffsetKey, std::map<std::uint64_t, std::uint64_t>> confirmed_;  // newest order by epoch
  std::map<std::string, std::int64_t> last_offset_at_deletion_;
  std::map<std::string, std::uint64_t> forgotten_;
  std::set<std::int64_t> resets_;
  std::set<std::string> reset_groups_;
  std::int64_t last_offset_ = 0;
  std::uint64_t order_ = 0;
};

}  // namespace muster::simulation
