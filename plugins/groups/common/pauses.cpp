#include <common/pauses.hpp>

#include <algorithm>
#include <cstdint>
#include <span>

namespace muster::groups {
namespace {

// Appends the entries of `count` partitions or tasks that read `topics`.
void add_pauses(const Steering& steering, std::span<const muster_str> topics, std::uint32_t count,
                std::vector<muster_progress>& out) {
  for (std::uint32_t number = 0; number < count; ++number) {
    const bool paused = std::ranges::any_of(topics, [&](muster_str topic) {
      return is_paused(steering, sdk::to_view(topic), static_cast<std::int32_t>(number));
    });
    out.push_back({-1, 0, -1, paused ? MUSTER_PROGRESS_PAUSED : 0U, 0});
  }
}

}  // namespace

std::vector<muster_progress> report_pauses(const Steering& steering,
                                           muster_partition_assignor_view& view) {
  std::vector<muster_progress> all;
  if (!has_pause(steering)) return all;
  for (std::uint32_t t = 0; t < view.topic_count; ++t) {
    add_pauses(steering, {view.topic_names + t, 1}, view.topic_first[t + 1] - view.topic_first[t],
               all);
  }
  view.progress = all.data();
  return all;
}

std::vector<muster_progress> report_pauses(const Steering& steering,
                                           muster_task_assignor_view& view) {
  std::vector<muster_progress> all;
  if (!has_pause(steering)) return all;
  for (std::uint32_t s = 0; s < view.subtopology_count; ++s) {
    const std::span topics(view.source_topics + view.source_first[s],
                           view.source_topics + view.source_first[s + 1]);
    add_pauses(steering, topics, view.task_first[s + 1] - view.task_first[s], all);
  }
  view.progress = all.data();
  return all;
}

}  // namespace muster::groups
