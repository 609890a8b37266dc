// Puts records in flight before anybody acquires them, as order by key needs.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>

#include "partition/share_partition.hpp"

namespace muster::share {

void SharePartition::admit(std::int64_t first, std::int64_t last,
                           std::span<const std::int64_t> records, Outcome& out) const {
  begin_write(out);
  for (std::size_t from = 0, to = 0; from < records.size(); from = ++to) {
    while (to + 1 < records.size() && records[to + 1] == records[to] + 1) ++to;
    admit_run({first, records[from] - 1, {}}, false, out);
    admit_run({records[from], records[to], {}}, true, out);
    first = records[to] + 1;
  }
  admit_run({first, last, {}}, false, out);
}

void SharePartition::admit_run(Run run, bool has_records, Outcome& out) const {
  const auto change = [&](const Run& part, RunChange::Kind kind) {
    if (part.empty()) return;
    if (part.delivery.state != DeliveryState::available && !part.delivery.is_delayed()) return;
    if (has_records && kind == RunChange::Kind::set) return;
    // The stored state counts its offsets in 32 bits, so a long gap is found again after a load.
    if (has_records || part.size() > max_window_span) {
      const DeliveryState to = has_records ? DeliveryState::available : DeliveryState::archived;
      return out.changes.runs.push_back({kind, to, 0, part.first_offset, part.last_offset, 0});
    }
    settle(part, DeliveryState::archived, out);
    out.changes.runs.back().kind = kind;
  };
  run.first_offset = std::max(run.first_offset, start_offset_);
  for (auto batch = find(run.first_offset);
       batch != batches_.end() && batch->first_offset() <= run.last_offset; ++batch) {
    for_each_run(*batch, run.first_offset, run.last_offset, [&](const Run& part) {
      change(part, batch->is_gap() ? RunChange::Kind::add : RunChange::Kind::set);
    });
  }
  change(run.cut(window_end(), run.last_offset), RunChange::Kind::add);
}

}  // namespace muster::share
