#include "runtime/assignors/outlook.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "runtime/assignors/granted_view.hpp"
#include "runtime/time_slice.hpp"

namespace muster::host {
namespace {

// The group after a result and one change. A newcomer is a copy of the last member with ids of its
// own, and the member that leaves is the one with the most work.
class NextView final : public GrantedView {
 public:
  enum class Change : std::uint8_t { join, leave, restart };

  NextView(const AssignorRun& done, Change change) : GrantedView(done), change_(change) {
    if (change != Change::restart) grants = done.grants();
    if (change == Change::join) members.push_back(done.member_count() - 1);
    if (change != Change::leave) return;
    std::vector<std::uint32_t> counts(members.size());
    for (const Grant& grant : grants)
      counts[grant.member] += grant.role == Grant::Role::active ? 1 : 0;
    members.erase(members.begin() + (std::ranges::max_element(counts) - counts.begin()));
  }

  using GrantedView::of;

  muster_partition_assignor_view of(const muster_partition_assignor_view& whole) override {
    muster_partition_assignor_view view = GrantedView::of(whole);
    if (change_ != Change::join) return view;
    rename_newcomer(view);
    // Static members rank before the others.
    std::vector<std::uint32_t> ranks(view.instance_rank, view.instance_rank + whole.member_count);
    const bool is_static = view.instance_ids[whole.member_count].data != nullptr;
    std::uint32_t own = 0;
    for (std::uint32_t member = 0; member < whole.member_count; ++member)
      ++(is_static && view.instance_ids[member].data == nullptr ? ranks[member] : own);
    ranks.push_back(own);
    view.instance_rank = keep(std::move(ranks));
    return view;
  }

  muster_task_assignor_view of(const muster_task_assignor_view& whole) override {
    muster_task_assignor_view view = GrantedView::of(whole);
    for (const std::uint32_t** first : {&view.task_offsets.first, &view.task_end_offsets.first}) {
      if (change_ == Change::restart) *first = keep(Selected(members.size() + 1));
      if (change_ == Change::join) append(*first, view.member_count, (*first)[whole.member_count]);
    }
    if (change_ != Change::join) return view;
    rename_newcomer(view);
    append(view.member_processes, whole.member_count, view.process_count);
    append_name(view.process_ids, view.process_count++);
    return view;
  }

 private:
  // Lets `value` follow the first `count` elements.
  template <class T>
  void append(const T*& array, std::uint32_t count, T value) {
    std::vector<T> all(array, array + count);
    all.push_back(value);
    array = keep(std::move(all));
  }

  // The name sorts last, and ends in a number, as an assignor may expect of a pod's name.
  void append_name(const muster_str*& names, std::uint32_t count) {
    std::string_view last;
    for (const muster_str name : std::span(names, count)) last = std::max(last, from_abi(name));
    append(names, count, to_abi(std::string_view(*keep(std::vector{std::string(last) + "9"}))));
  }

  void rename_newcomer(auto& view) {
    const std::uint32_t index = view.member_count - 1;
    append_name(view.member_ids, index);
    if (view.instance_ids[index].data != nullptr) append_name(view.instance_ids, index);
    if (view.joined_ms != nullptr) append(view.joined_ms, index, view.now_ms);
  }

  Change change_;
};

// Ends the calls that this thread makes into an isolated assignor after a time.
class CallLimit {
 public:
  explicit CallLimit(std::chrono::milliseconds limit) {
    slice_.limit = limit;
    slice_.can_repeat = true;
  }
  ~CallLimit() { TimeSlice::current = outer_; }
  CallLimit(const CallLimit&) = delete;
  CallLimit& operator=(const CallLimit&) = delete;

  [[nodiscard]] bool is_reached() const { return slice_.has_ended; }

 private:
  TimeSlice slice_;
  TimeSlice* outer_ = std::exchange(TimeSlice::current, &slice_);
};

}  // namespace

std::vector<NextRun> run_outlook(const AssignorRun& done, std::chrono::milliseconds budget,
                                 const std::function<OffloadOutcome(AssignorRun&)>& assign) {
  using enum NextView::Change;
  constexpr std::array changes{std::pair(join, "with one member more"),
                               std::pair(leave, "with one member fewer"),
                               std::pair(restart, "from nothing")};
  constexpr std::size_t longest_fault = 1000;
  std::vector<NextRun> all;
  std::chrono::microseconds spent{};
  for (const auto& [change, text] : changes) {
    if (done.member_count() < (change == leave ? 2U : 1U)) continue;  // No empty group is assigned.
    NextRun& next = all.emplace_back(NextRun{text});
    if (spent >= budget) continue;
    NextView view(done, change);
    auto run = done.run_on(&view);
    CallLimit limit(budget);
    const OffloadOutcome outcome = assign(*run);
    spent += std::chrono::microseconds(outcome.elapsed_us);
    if (outcome.status == OffloadStatus::done) {
      next.run = std::move(run);
    } else if (limit.is_reached()) {
      next.fault = "no result within " + std::to_string(budget.count()) + " ms";
    } else if (outcome.status != OffloadStatus::unavailable) {
      next.fault = outcome.why.substr(0, longest_fault);
    }
  }
  return all;
}

}  // namespace muster::host
