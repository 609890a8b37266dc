// How many tasks of each sub-topology each process gets. Tasks flow from their sub-topology through
// a process's count of stateful tasks and its total. A first network has one column for all
// processes of one size and finds the best balance. A second chooses among its optima.
#include <pools/flow.hpp>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>

#include "steps.hpp"

namespace muster::task_balance {
namespace {

using pools::Arc;
using pools::Range;

// Each unit of an arc's flow costs its parameter.
class Network : public pools::Flow<Network> {
 public:
  using Flow::arcs;
  using Flow::solve_if_feasible;

  // Its rows are the sub-topologies, the stateful tasks and all tasks.
  Network(const sdk::TaskView& view, std::size_t columns)
      : view_(view), sink_(view.subtopology_count()) {
    nodes.resize(sink_ + 1 + 2 * columns);
    for (std::uint32_t row = 0; row < sink_; ++row)
      nodes[row].excess =
          static_cast<std::int32_t>(view.task_first()[row + 1] - view.task_first()[row]);
    nodes[sink_].excess = -static_cast<std::int32_t>(view.task_count());
  }

  // Returns the arc, or `none` if the bounds leave no choice.
  std::uint32_t add(std::uint32_t row, std::uint32_t column, Range bounds, std::int32_t flow,
                    std::int32_t cost = 0) {
    const std::uint32_t stateful = sink_ + 1 + 2 * column;
    const std::uint32_t total = stateful + 1;
    Arc ends{.from = row, .to = total, .bounds = bounds};
    if (row > sink_) ends.to = sink_;
    if (row >= sink_) ends.from = row == sink_ ? stateful : total;
    if (row < sink_ && view_.is_stateful(row)) ends.to = stateful;
    const std::uint32_t arc =
        bounds.low == bounds.high ? pools::none : add_arc(ends.from, ends.to, bounds, cost);
    set_flow(arc == pools::none ? ends : arcs[arc], std::clamp(flow, bounds.low, bounds.high));
    return arc;
  }

  // Takes a sub-topology out, after the bounds of the sums have been lowered by its tasks.
  void leave_out(std::uint32_t row) { nodes[sink_].excess += std::exchange(nodes[row].excess, 0); }

  // Narrows all bounds to the optimal flows, and clears the costs.
  void keep_optima() {
    solve();
    for (Arc& arc : arcs) {
      arc.bounds = range(arc);
      arc.parameter = 0;
    }
    for (pools::Node& node : nodes) node.price = 0;
  }

  [[nodiscard]] Range range(const Arc& arc) const {
    const std::int64_t gain = tension(arc) - arc.parameter;
    return {gain > 0 ? arc.bounds.high : arc.bounds.low,
            gain < 0 ? arc.bounds.low : arc.bounds.high};
  }
  static std::int64_t cost_of(const Arc& arc, std::int64_t unit) {
    if (unit <= arc.bounds.low) return -pools::forbidden;
    return unit > arc.bounds.high ? pools::forbidden : arc.parameter;
  }

 private:
  friend class pools::Flow<Network>;

  const sdk::TaskView& view_;
  std::uint32_t sink_;
};

// The processes that have the same number of threads.
struct Size {
  struct Row {
    Range each;
    std::int32_t sum;  // in one optimum
    std::uint32_t arc;
  };

  Indexes processes;
  std::vector<Row> rows;
  std::size_t next = 0;  // the process that is dealt the next task
};
using Sizes = std::map<std::int64_t, Size>;  // by that number

std::vector<std::int64_t> tasks_by_row(const Layout& layout) {
  std::vector<std::int64_t> counts;
  std::int64_t stateful = 0;
  for (std::uint32_t row = 0; row < layout.view.subtopology_count(); ++row) {
    counts.push_back(std::ssize(layout.tasks_of(row)));
    if (layout.view.is_stateful(row)) stateful += counts.back();
  }
  counts.insert(counts.end(), {stateful, layout.view.task_count()});
  return counts;
}

Sizes find_balance(const Layout& layout) {
  Sizes sizes;
  for (std::uint32_t process = 0; process < layout.group.process_count; ++process)
    sizes[std::ssize(layout.threads(process))].processes.push_back(process);
  const std::int64_t members = layout.view.member_count();
  const std::vector<std::int64_t> counts = tasks_by_row(layout);
  Network network(layout.view, sizes.size());
  for (std::uint32_t column = 0; auto& [threads, size] : sizes) {
    const auto processes = static_cast<std::int32_t>(size.processes.size());
    for (std::uint32_t row = 0; row < counts.size(); ++row) {
      const Range each{static_cast<std::int32_t>(counts[row] * threads / members),
                       static_cast<std::int32_t>((counts[row] * threads + members - 1) / members)};
      const Range all{each.low * processes, each.high * processes};
      size.rows.push_back({each, all.low, network.add(row, column, all, 0)});
    }
    ++column;
  }
  // Rounding a count up adds (2 * high - 1) / threads to the sum of count * count / threads.
  const auto optimize = [&](std::size_t first_row, std::size_t end_row) {
    constexpr std::int64_t scale = 232'792'560;  // every number up to 22 divides it
    for (const auto& [threads, size] : sizes) {
      for (std::size_t row = first_row; row < end_row; ++row) {
        const auto& [each, sum, arc] = size.rows[row];
        if (arc == pools::none) continue;
        network.arcs[arc].parameter = static_cast<std::int32_t>(
            (2 * each.high - 1) * scale / threads - 2 * counts[row] * scale / members);
      }
    }
    network.keep_optima();
  };
  optimize(counts.size() - 1, counts.size());
  optimize(counts.size() - 2, counts.size() - 1);
  optimize(0, counts.size() - 2);
  for (auto& [threads, size] : sizes) {
    const auto processes = static_cast<std::int32_t>(size.processes.size());
    for (auto& [each, sum, arc] : size.rows) {
      if (arc == pools::none) continue;
      each = {network.arcs[arc].bounds.low / processes, network.arcs[arc].bounds.high / processes};
      sum = network.arcs[arc].flow;
    }
  }
  return sizes;
}

// A large network leaves most empty cells out, which can cost moves but no balance.
constexpr std::size_t most_cells = 100'000;
bool is_large(const Layout& layout) {
  return std::size_t{layout.group.process_count} * layout.view.subtopology_count() > most_cells;
}

class Choice {
 public:
  explicit Choice(const Layout& layout)
      : layout_(layout),
        sizes_(find_balance(layout)),
        network_(layout.view, layout.group.process_count),
        cells_(layout.group.process_count),
        totals_(cells_.size()),
        kept_(cells_.size()),
        size_of_(cells_.size()),
        quotas_(layout.view.subtopology_count()) {
    for (const auto& [threads, size] : sizes_) {
      for (const std::uint32_t process : size.processes) size_of_[process] = &size;
    }
  }

  // After a small change, most sub-topologies can stay as they are. Returns nothing if the change
  // is large, or if the others do not suffice for the best balance.
  std::optional<Quotas> make_from_few() && {
    std::vector<std::int32_t> held(cells_.size());
    for (const std::uint32_t home : layout_.homes) {
      if (home != nobody) ++held[layout_.process_of(home)];
    }
    spare_rows_ = 0;
    for (std::uint32_t process = 0; process < held.size(); ++process) {
      const Range each = size_of_[process]->rows.back().each;
      if (held[process] > each.high) return {};
      if (held[process] >= each.low) continue;
      receivers_.push_back(process);
      spare_rows_ += 2 * static_cast<std::size_t>(each.low - held[process]);
    }
    if (spare_rows_ >= quotas_.size()) return {};
    return std::move(*this).make();
  }

  std::optional<Quotas> make() && {
    const std::uint32_t subtopologies = layout_.view.subtopology_count();
    for (const bool is_stateful : {true, false}) {
      for (std::uint32_t row = 0, added = 0; row < subtopologies; ++row) {
        if (layout_.view.is_stateful(row) != is_stateful) continue;
        if (added++ < spare_rows_ || !keep_subtopology(row)) add_subtopology(row);
      }
      const std::uint32_t row = subtopologies + (is_stateful ? 0 : 1);
      for (const auto& [threads, size] : sizes_) {
        const auto [low, high] = size.rows[row].each;
        for (const std::uint32_t process : size.processes) {
          const Range each{low - kept_[process], high - kept_[process]};
          totals_[process] = std::clamp(totals_[process], each.low, each.high);
          network_.add(row, process, each, totals_[process]);
        }
      }
    }
    if (!network_.solve_if_feasible()) return {};
    for (const auto& [arc, process] : open_) {
      const Arc& chosen = network_.arcs[arc];
      if (chosen.flow > 0) quotas_[chosen.from].push_back({process, chosen.flow});
    }
    return std::move(quotas_);
  }

 private:
  // What a process has of the present sub-topology.
  struct Cell {
    std::int32_t held = 0;
    std::int32_t copied = 0;  // of the tasks without a home
    std::int32_t dealt = 0;   // in one optimum, which keeps the network feasible
    bool is_listed = false;
  };

  Cell& touch(std::uint32_t process) {
    if (!std::exchange(cells_[process].is_listed, true)) listed_.push_back(process);
    return cells_[process];
  }

  // Leaves the sub-topology out of the network if it is balanced, and returns whether it is.
  bool keep_subtopology(std::uint32_t row) {
    bool fits = std::ranges::all_of(sizes_ | std::views::values,
                                    [&](const Size& size) { return size.rows[row].each.low == 0; });
    for (const std::uint32_t task : layout_.tasks_of(row)) {
      const std::uint32_t process = layout_.process_of(layout_.homes[task]);
      fits = fits && process != nobody &&
             ++touch(process).held <= size_of_[process]->rows[row].each.high;
    }
    for (const std::uint32_t process : listed_) {
      const Cell cell = std::exchange(cells_[process], {});
      if (fits) kept_[process] += cell.held;
    }
    listed_.clear();
    if (fits) network_.leave_out(row);
    return fits;
  }

  void fill_cells(std::uint32_t row) {
    for (const std::uint32_t process : receivers_) touch(process);
    if (!is_large(layout_)) {
      for (std::uint32_t process = 0; process < cells_.size(); ++process) touch(process);
    }
    for (const std::uint32_t task : layout_.tasks_of(row)) {
      if (const std::uint32_t home = layout_.homes[task]; home != nobody) {
        ++touch(layout_.process_of(home)).held;
        continue;
      }
      for (const std::uint32_t member : layout_.copies.of(task))
        ++touch(layout_.process_of(member)).copied;
    }
    for (auto& [threads, size] : sizes_) {
      for (std::int32_t left = size.rows[row].sum; left > 0; --left) {
        ++touch(size.processes[size.next]).dealt;
        if (++size.next == size.processes.size()) size.next = 0;
      }
    }
  }

  void add_subtopology(std::uint32_t row) {
    const tasks::Group& group = layout_.group;
    const bool is_new = group.active.tasks.empty() && group.standby.tasks.empty() &&
                        group.warmup.tasks.empty() && group.offsets.offsets.empty();
    const std::int32_t move_cost = layout_.view.is_stateful(row) ? 4 : 1;
    fill_cells(row);
    for (const std::uint32_t process : listed_) {
      const Cell cell = std::exchange(cells_[process], {});
      const Range each = is_new ? Range{cell.dealt, cell.dealt} : size_of_[process]->rows[row].each;
      std::int32_t saving = cell.held + cell.copied > each.low ? move_cost / 2 : 0;
      if (cell.held > each.low) saving = move_cost;
      const std::int32_t flow = saving > 0 ? each.high : each.low;
      totals_[process] += flow;
      if (const auto arc = network_.add(row, process, each, flow, -saving); arc != pools::none) {
        open_.emplace_back(arc, process);
      } else if (flow > 0) {
        quotas_[row].push_back({process, flow});
      }
    }
    listed_.clear();
  }

  const Layout& layout_;
  Sizes sizes_;
  Network network_;
  Indexes listed_;
  Indexes receivers_;                  // they have a cell in every row
  std::size_t spare_rows_ = SIZE_MAX;  // of each kind: in the network even if they are balanced
  std::vector<Cell> cells_;            // by process
  std::vector<std::int32_t> totals_;   // by process: the first guess
  std::vector<std::int32_t> kept_;     // by process: its tasks outside the network
  std::vector<const Size*> size_of_;   // by process
  std::vector<std::pair<std::uint32_t, std::uint32_t>> open_;  // arc and process
  Quotas quotas_;
};

}  // namespace

Quotas find_quotas(const Layout& layout) {
  std::optional<Quotas> found;
  if (is_large(layout)) found = Choice(layout).make_from_few();
  if (!found) found = Choice(layout).make();
  if (!found) throw std::logic_error("the dealt tasks are no feasible flow");
  return *std::move(found);
}

}  // namespace muster::task_balance
