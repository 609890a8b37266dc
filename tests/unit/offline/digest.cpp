// Valid assignors of all three types whose result depends on every part of the view but the current
// assignment and the times. Two runs agree only if they were given the same group.
#include "runtime/assignors/view_arrays.hpp"
#include "task_fixture.h"

#include <random>
#include <string>

namespace {

class Digest {
 public:
  template <class Item>
  void operator()(const Item* items, std::size_t count) {
    if (items != nullptr)
      bytes_.append(reinterpret_cast<const char*>(items), count * sizeof *items);
  }
  void operator()(const muster_str* texts, std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) (*this)(texts[i]);
  }
  void operator()(muster_str text) {
    (*this)(text.data, text.size);
    bytes_ += '\n';
  }

  [[nodiscard]] std::mt19937_64 engine() const {
    return std::mt19937_64(std::hash<std::string>{}(bytes_));
  }

 private:
  std::string bytes_;
};

void scatter(const Digest& digest, const muster_partition_assignor_view& view,
             const std::uint8_t* assignable, const muster_partition_sink& out) {
  auto engine = digest.engine();
  for (std::uint32_t t = 0; t < view.topic_count; ++t) {
    for (std::uint32_t p = view.topic_first[t]; p < view.topic_first[t + 1]; ++p) {
      const std::uint32_t member =
          fixture_subscriber(&view, t, static_cast<std::uint32_t>(engine() % view.member_count));
      if (assignable == nullptr || assignable[p] != 0) out.assign(out.self, p, 1, &member);
    }
  }
}

muster_code assign_partitions(void* /*self*/, const muster_partition_assignor_view* given,
                              const muster_partition_sink* out,
                              const muster_error_sink* /*error*/) {
  muster_partition_assignor_view view = *given;
  view.joined_ms = nullptr;
  Digest digest;
  muster::host::each_group_array(view, digest);
  scatter(digest, view, nullptr, *out);
  return MUSTER_OK;
}

muster_code assign_shares(void* /*self*/, const muster_share_assignor_view* given,
                          const muster_partition_sink* out, const muster_error_sink* /*error*/) {
  muster_partition_assignor_view view = *given->group;
  view.joined_ms = nullptr;
  Digest digest;
  muster::host::each_group_array(view, digest);
  scatter(digest, view, given->assignable, *out);
  return MUSTER_OK;
}

muster_code assign_tasks(void* /*self*/, const muster_task_assignor_view* given,
                         const muster_task_sink* out, const muster_error_sink* /*error*/) {
  muster_task_assignor_view view = *given;
  view.active = view.standby = view.warmup = {};
  view.joined_ms = nullptr;
  Digest digest;
  muster::host::each_array(view, digest);
  digest(&view.num_standby_replicas, 1);
  digest(&view.num_warmup_replicas, 1);
  digest(&view.acceptable_recovery_lag, 1);
  auto engine = digest.engine();
  for (std::uint32_t s = 0; s < view.subtopology_count; ++s) {
    for (std::uint32_t task = view.task_first[s]; task < view.task_first[s + 1]; ++task) {
      auto member = static_cast<std::uint32_t>(engine() % view.member_count);
      if (fixture_runs(&view, member, s) == 0) member = fixture_runner(&view, s);
      out->active(out->self, task, 1, &member);
    }
  }
  return MUSTER_OK;
}

const muster_partition_assignor_v1 partitions{
    sizeof partitions, fixture_create, fixture_destroy, assign_partitions, 0, nullptr};
const muster_share_assignor_v1 shares{
    sizeof shares, fixture_create, fixture_destroy, assign_shares, 0, nullptr};
const muster_task_assignor_v1 tasks{sizeof tasks, fixture_create, fixture_destroy, assign_tasks, 0,
                                    nullptr};
const muster_export exports[] = {FIXTURE_EXPORT(MUSTER_IFACE_PARTITION_ASSIGNOR, &partitions),
                                 FIXTURE_EXPORT(MUSTER_IFACE_SHARE_ASSIGNOR, &shares),
                                 FIXTURE_EXPORT(MUSTER_IFACE_TASK_ASSIGNOR, &tasks)};

}  // namespace

FIXTURE_ENTRY(exports)
