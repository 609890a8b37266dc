// The aborted transactions of one partition. They are kept in the database under the offset of
// their marker, so they take no memory. The segments are the authority: the ranges can be derived
// from them again. Any thread. All calls throw if the database fails.
#pragma once

#include <atomic>
#include <functional>
#include <span>

#include "log/rocks_database.hpp"
#include "log/rocks_keys.hpp"

namespace muster::embedded {

class AbortedRanges {
 public:
  using Test = std::function<bool(const AbortedRange&)>;

  // `end` is above every marker that a caller will ask for, apart from those added later.
  AbortedRanges(RocksDatabase& database, PartitionKeys keys, std::int64_t end);

  void add(const AbortedRange& range);
  bool has_marker_at(std::int64_t offset) const;
  // As PartitionLog::aborted, among the markers below `end`.
  std::vector<AbortedRange> overlapping(std::int64_t from, std::int64_t to, std::int64_t end) const;
  // Visits the ranges whose marker is in `markers`, in order, until `see` returns false.
  void for_each(LogOffsets markers, const Test& see) const;
  // Deletes the ranges whose marker is in `markers`, except those that `keep` accepts.
  void drop(LogOffsets markers, bool sync, const Test& keep = {});
  // Makes `ranges` the only ones, atomically and durably.
  void assign(std::span<const AbortedRange> ranges);

 private:
  RocksDatabase& database_;
  const PartitionKeys keys_;
  // No marker is at or above this offset. Most fetches need no lookup because of it.
  std::atomic<std::int64_t> none_from_{0};
};

}  // namespace muster::embedded
