// Merging of state batches. Pure, any thread.
#include "state/merge_batches.hpp"

#include <algorithm>
#include <functional>
#include <limits>

namespace muster::share {
namespace {

using Batches = std::vector<StateBatch>;

// More than that at a time are sorted and swept over; fewer are put into their places.
constexpr std::size_t most_placed = 16;

bool same_delivery(const StateBatch& a, const StateBatch& b) { return compare_delivery(a, b) == 0; }

StateBatch part_of(const StateBatch& batch, std::int64_t first, std::int64_t last) {
  return {first, last, batch.delivery_state, batch.delivery_count};
}

// Behind all that is there; joined with the last one if it goes on in the same way.
void append_merged(Batches& out, const StateBatch& batch) {
  if (!out.empty() && same_delivery(out.back(), batch) &&
      out.back().last_offset == batch.first_offset - 1) {
    out.back().last_offset = batch.last_offset;
  } else {
    out.push_back(batch);
  }
}

// What is left of a batch at or after the start offset; false: nothing.
bool cut(StateBatch& batch, std::int64_t start_offset) {
  if (start_offset >= 0) batch.first_offset = std::max(batch.first_offset, start_offset);
  return batch.first_offset <= batch.last_offset;
}

void cut_all(Batches& batches, std::int64_t start_offset) {
  if (start_offset < 0) return;
  const auto kept = std::ranges::lower_bound(batches, start_offset, {}, &StateBatch::last_offset);
  batches.erase(batches.begin(), kept);
  if (!batches.empty()) cut(batches.front(), start_offset);
}

// One batch over those that it overlaps or touches.
Batches overlaid(std::span<const StateBatch> there, const StateBatch& added) {
  Batches out;
  out.reserve(2 * there.size() + 1);
  std::int64_t next = added.first_offset;  // of `added`, what is not out yet
  bool is_out = false;
  for (const StateBatch& batch : there) {
    if (batch.last_offset < added.first_offset) {
      append_merged(out, batch);
      continue;
    }
    if (batch.first_offset > added.last_offset) {
      if (!is_out) append_merged(out, part_of(added, next, added.last_offset));
      is_out = true;
      append_merged(out, batch);
      continue;
    }
    if (batch.first_offset > next) {
      append_merged(out, part_of(added, next, batch.first_offset - 1));
    } else if (batch.first_offset < added.first_offset) {
      append_merged(out, part_of(batch, batch.first_offset, added.first_offset - 1));
    }
    const StateBatch& later = compare_delivery(added, batch) > 0 ? added : batch;
    append_merged(out, part_of(later, std::max(batch.first_offset, added.first_offset),
                               std::min(batch.last_offset, added.last_offset)));
    if (batch.last_offset > added.last_offset) {
      append_merged(out, part_of(batch, added.last_offset + 1, batch.last_offset));
    }
    is_out = batch.last_offset >= added.last_offset;
    if (!is_out) next = batch.last_offset + 1;
  }
  if (!is_out) append_merged(out, part_of(added, next, added.last_offset));
  return out;
}

void place(Batches& batches, const StateBatch& added) {
  const auto lies_before = [&](const StateBatch& batch) {
    return batch.last_offset < added.first_offset && batch.last_offset + 1 < added.first_offset;
  };
  const auto lies_behind = [&](const StateBatch& batch) {
    return batch.first_offset > added.last_offset && batch.first_offset - 1 > added.last_offset;
  };
  const auto first = std::ranges::partition_point(batches, lies_before);
  const auto end = std::partition_point(first, batches.end(), std::not_fn(lies_behind));
  if (first == end) {
    batches.insert(first, added);
    return;
  }
  // Acknowledgements in order: the common case, and no memory is asked for.
  if (end - first == 1 && same_delivery(*first, added)) {
    first->first_offset = std::min(first->first_offset, added.first_offset);
    first->last_offset = std::max(first->last_offset, added.last_offset);
    return;
  }
  const Batches pieces = overlaid(std::span(first, end), added);
  const auto there = static_cast<std::size_t>(end - first);
  const std::size_t replaced = std::min(there, pieces.size());
  const auto after = std::copy_n(pieces.begin(), replaced, first);
  if (pieces.size() > there) {
    batches.insert(after, pieces.begin() + static_cast<std::ptrdiff_t>(replaced), pieces.end());
  } else {
    batches.erase(after, end);
  }
}

// From border to border the latest of the deliveries that are open there.
Batches swept(Batches all) {
  std::ranges::sort(all, {}, &StateBatch::first_offset);
  const auto is_earlier = [](const StateBatch& a, const StateBatch& b) {
    return compare_delivery(a, b) < 0;
  };
  Batches out;
  Batches open;  // a heap, its latest delivery first; what has ended stays until it comes up
  std::size_t next = 0;
  std::int64_t offset = 0;
  while (next < all.size() || !open.empty()) {
    if (open.empty()) offset = all[next].first_offset;
    for (; next < all.size() && all[next].first_offset <= offset; ++next) {
      open.push_back(all[next]);
      std::ranges::push_heap(open, is_earlier);
    }
    if (open.front().last_offset < offset) {
      std::ranges::pop_heap(open, is_earlier);
      open.pop_back();
      continue;
    }
    std::int64_t last = open.front().last_offset;
    if (next < all.size()) last = std::min(last, all[next].first_offset - 1);
    append_merged(out, part_of(open.front(), offset, last));
    if (last == std::numeric_limits<std::int64_t>::max()) break;
    offset = last + 1;
  }
  return out;
}

}  // namespace

void merge_batches(std::vector<StateBatch>& batches, std::span<const StateBatch> more,
                   std::int64_t start_offset) {
  cut_all(batches, start_offset);
  if (more.size() <= most_placed) {
    for (StateBatch added : more) {
      if (cut(added, start_offset)) place(batches, added);
    }
    return;
  }
  for (StateBatch added : more) {
    if (cut(added, start_offset)) batches.push_back(added);
  }
  batches = swept(std::move(batches));
}

}  // namespace muster::share
