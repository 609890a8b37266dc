// SHUTDOWN_APPLICATION. A request concerns the members of that moment, so that instances which
// start anew do not stop because of crashed or static predecessors. In Kafka it concerns everyone
// until the group is empty. [shard]
#pragma once

#include <algorithm>
#include <string_view>

#include "draft.hpp"

namespace muster::streams {

inline bool must_shut_down(const Draft& draft, std::string_view member_id) {
  if (draft.context.settings.imitates_kafka()) return !draft.notes.shutdown_requested_by.empty();
  return std::ranges::binary_search(draft.notes.shutting_down, member_id);
}

// A client repeats its request until it leaves. `replaces` is as in Subject.
inline void request_shutdown(Draft& draft, std::string_view by,
                             const std::string* replaces = nullptr) {
  if (must_shut_down(draft, by)) return;
  draft.notes.shutdown_requested_by = by;
  std::vector<std::string>& ids = draft.notes.shutting_down;
  ids = {std::string(by)};
  for (const auto& [id, member] : draft.group.members()) {
    if (id != by && !has_left(member) && (replaces == nullptr || id != *replaces))
      ids.push_back(id);
  }
  std::ranges::sort(ids);
}

// The member has left, or was removed or replaced.
inline void end_shutdown_of(Draft& draft, std::string_view member_id) {
  std::erase(draft.notes.shutting_down, member_id);
  if (draft.notes.shutting_down.empty() && !draft.context.settings.imitates_kafka()) {
    draft.notes.shutdown_requested_by.clear();
  }
}

}  // namespace muster::streams
