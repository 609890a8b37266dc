// One run of an assignor, whatever its interface: its view copied out of the shard, the call, the
// check of what came back.
//
// Made in the shard's turn, run by one worker, read in the shard's turn.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <muster/abi/partition_assignor.h>
#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>
#include "runtime/assignors/assignor_set.hpp"
#include "runtime/assignors/loads.hpp"
#include "runtime/bytes.hpp"

namespace muster::host {

class ViewPart;

// One line of a result. A partition's members are all `active`.
struct Grant {
  enum class Role : std::uint32_t { active, standby, warmup };

  Role role = Role::active;
  std::uint32_t unit = 0;  // a partition or task
  std::uint32_t member = 0;
};

// A partition or task as operators know it.
struct UnitName {
  std::string_view source;  // the topic or subtopology
  std::int32_t number = 0;
};

// `first` has the first unit of each source, and then the number of units.
inline UnitName name_in(std::span<const muster_str> sources, const std::uint32_t* first,
                        std::uint32_t unit) {
  const std::span ends(first + 1, sources.size());
  const auto at = static_cast<std::size_t>(std::ranges::upper_bound(ends, unit) - ends.begin());
  return {from_abi(sources[at]), static_cast<std::int32_t>(unit - first[at])};
}

class AssignorRun {
 public:
  virtual ~AssignorRun() = default;

  // Whose view it is: no other assignor may see it.
  virtual std::string_view interface_id() const = 0;
  virtual std::string_view group_id() const = 0;
  virtual std::uint32_t member_count() const = 0;
  virtual std::uint32_t unit_count() const = 0;
  virtual std::int64_t now_ms() const = 0;
  virtual UnitName name_of(std::uint32_t unit) const = 0;
  // [worker] A new run on a part of this view, or on all of it if `part` is null.
  virtual std::unique_ptr<AssignorRun> run_on(ViewPart* part) const = 0;
  // [worker] A new run on the JoinedTopics of this view, or null if the interface has none. Its
  // finish() gives this run its result, in place of assign() and check().
  virtual std::unique_ptr<AssignorRun> join_topics() { return nullptr; }
  // Of a run from join_topics(): for each unit of the whole view, the one that stands for it here.
  virtual std::span<const std::uint32_t> joined_units() const { return {}; }
  // Where the view's loads come from, in their order.
  virtual std::vector<LoadSource> load_sources() const = 0;
  // The owner_number() of the member that has each unit, or 0. It is empty if members share units.
  virtual std::vector<std::uint64_t> owners() const { return {}; }
  // [worker] `loads` may be null, and is not copied.
  virtual void set_loads(const muster_load* loads) = 0;
  // [worker] The same for the progress. assign() shows it only to an assignor that wants it.
  virtual void set_progress(const muster_progress* progress) = 0;
  virtual const muster_progress* progress() const = 0;
  // [worker] `memo` is not copied. A new run has none, whatever its view has.
  virtual void set_memo(Bytes memo) = 0;
  // [worker] Throws what the assignor throws.
  virtual muster_code assign(const Assignor& assignor, const muster_error_sink* error) = 0;
  // [worker] After MUSTER_OK: nothing, or why the result is refused, in one sentence.
  virtual std::optional<std::string> check() = 0;
  // [worker] Replaces the result with a valid one, or with none, in place of assign() and check().
  virtual void set_result(const std::vector<Grant>& grants) = 0;
  // [worker] These three follow a good check. For the first, see muster_run_settings.keeps_owners.
  virtual void keep_owners() = 0;
  virtual std::vector<Grant> grants() const = 0;
  virtual void finish(std::int64_t elapsed_ms) = 0;
  // As the interface's header lays it out; good as long as the run.
  virtual muster_bytes result() const = 0;
};

// A run may have progress for the assignor's base, or for an operator.
template <class View>
View shown_to(const Assignor& assignor, View view) {
  if (!wants_progress(assignor_flags(assignor))) view.progress = nullptr;
  return view;
}

std::unique_ptr<AssignorRun> partition_assignor_run(const muster_partition_assignor_view& view);
std::unique_ptr<AssignorRun> share_assignor_run(const muster_share_assignor_view& view);
std::unique_ptr<AssignorRun> task_assignor_run(const muster_task_assignor_view& view);

}  // namespace muster::host
