// Who could take a task because it has some of its state: by task, the members with a standby or
// a warm-up of it, then those that only reported an offset; in each class by offset, the furthest
// first, then by member. None that cannot run it. One run of an assignor owns it; any thread.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <tasks/group.hpp>
#include <tasks/rolling.hpp>

namespace muster::tasks {

class Candidates {
 public:
  Candidates(const Group& group, const Rolling& rolling);

  std::span<const std::uint32_t> of(std::uint32_t task) const {
    if (first_.empty()) return {};
    return {members_.data() + first_[task], first_[task + 1] - first_[task]};
  }

 private:
  struct Entry {
    std::uint32_t member;
    bool is_standby;
    std::int64_t offset;
  };
  struct Seen;

  template <typename Take>
  static void for_each(const Group& group, Seen& seen, Take take);
  static void rank(std::span<Entry> entries);

  std::vector<std::uint32_t> first_;  // tasks + 1, or empty
  std::vector<std::uint32_t> members_;
};

}  // namespace muster::tasks
