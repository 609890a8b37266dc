#include "runtime/assignors/assignor_set.hpp"

#include <base/export_name.hpp>
#include <base/secrets.hpp>

#include <algorithm>
#include <cstddef>
#include <utility>

#include "runtime/assignors/view_arrays.hpp"
#include "runtime/bytes.hpp"
#include "runtime/guarded.hpp"

namespace muster::host {
namespace {

// The three assignor tables have one layout and differ only in the type of `assign`.
muster_partition_assignor_v1 common_part(const void* table) {
  using Table = muster_partition_assignor_v1;
  static_assert(offsetof(Table, flags) == offsetof(muster_share_assignor_v1, flags) &&
                offsetof(Table, flags) == offsetof(muster_task_assignor_v1, flags));
  static_assert(
      offsetof(Table, validate_options) == offsetof(muster_share_assignor_v1, validate_options) &&
      offsetof(Table, validate_options) == offsetof(muster_task_assignor_v1, validate_options));
  return known_part(*static_cast<const Table*>(table));
}

}  // namespace

std::uint32_t assignor_flags(const Assignor& assignor) { return common_part(assignor.table).flags; }

muster_validate_options assignor_validator(const void* table) {
  return common_part(table).validate_options;
}

std::shared_ptr<const PinnedOptions> options_for(const Assignor& assignor, std::string_view group) {
  return assignor.pin_options ? assignor.pin_options(group) : nullptr;
}

muster_code call_pinned(const Assignor& assignor, const PinnedOptions* options,
                        const char* callback, const muster_error_sink* error,
                        const std::function<muster_code()>& call) {
  muster_code code = MUSTER_INTERNAL;
  const auto run = [&] { code = guarded(blocking_site(assignor.name, callback), error, call); };
  options != nullptr ? options->while_pinned(run) : run();
  return code;
}

std::expected<void, std::string> run_validator(const Assignor& assignor, std::string_view title,
                                               std::string_view group,
                                               const PinnedOptions* proposed) {
  const muster_validate_options validate = assignor_validator(assignor.table);
  if (validate == nullptr) return {};
  ErrorText error;
  const muster_code code = call_pinned(assignor, proposed, "validate_options", error.sink(), [&] {
    return validate(assignor.self.get(), to_abi(group), error.sink());
  });
  if (code == MUSTER_OK) return {};
  const bool failed = assignor.isolated && code <= process_died;
  return std::unexpected("assignor '" + std::string(title) +
                         (failed ? "' could not validate" : "' rejects") + " its options: " +
                         (error.text().empty() ? "it gave no reason"
                                               : base::hide_secrets(assignor.name, error.text())));
}

AssignorInfo::AssignorInfo(const Assignor& assignor, const PinnedOptions* options)
    : name_(base::shortest_name(assignor)),
      version_(assignor.version),
      options_(options == nullptr ? std::string() : options->text()),
      plugin_(base::plugin_in(assignor.name)),
      table_{sizeof table_,  assignor_flags(assignor) | (options == nullptr ? 0 : options->flags()),
             to_abi(name_),  to_abi(version_),
             assignor.build, to_abi(options_),
             to_abi(plugin_)} {}

AssignorKind::AssignorKind(std::string_view kind)
    : interface_id(kind.substr(0, kind.find(' '))),
      name(kind.substr(std::min(kind.size(), interface_id.size() + 1))) {}

void AssignorSet::replace(std::vector<std::shared_ptr<const Assignor>> assignors) {
  const std::lock_guard lock(mutex_);
  assignors_.swap(assignors);  // The old ones are destroyed outside the lock.
}

void AssignorSet::add(std::string interface_id, std::string name, const void* table, void* self) {
  auto assignor = std::make_shared<Assignor>();
  assignor->interface_id = std::move(interface_id);
  assignor->name = std::move(name);
  assignor->table = table;
  assignor->self = {self, [](void*) {}};
  const std::lock_guard lock(mutex_);
  assignors_.push_back(std::move(assignor));
}

std::shared_ptr<const Assignor> AssignorSet::find(std::string_view interface_id,
                                                  std::string_view name) const {
  const std::lock_guard lock(mutex_);
  const auto at = base::find_export(assignors_, interface_id, name);
  return at == assignors_.end() ? nullptr : *at;
}

void AssignorSet::set_suspect(std::string_view group, std::size_t key, bool is_suspect) {
  constexpr std::size_t max_suspects = 100'000;
  const std::pair suspect(std::hash<std::string_view>{}(group), key);
  const std::lock_guard lock(mutex_);
  suspects_.erase(suspect);
  if (suspects_.size() == max_suspects) suspects_.clear();
  if (is_suspect) suspects_.insert(suspect);
}

bool AssignorSet::is_suspect(std::string_view group, std::size_t key) const {
  const std::lock_guard lock(mutex_);
  return suspects_.contains({std::hash<std::string_view>{}(group), key});
}

void AssignorSet::forget_suspects(std::string_view group) {
  const std::size_t hash = std::hash<std::string_view>{}(group);
  const std::lock_guard lock(mutex_);
  suspects_.erase(suspects_.lower_bound({hash, 0}), suspects_.upper_bound({hash, SIZE_MAX}));
}

void AssignorSet::set_reassignments_per_second(double rate) {
  const double gap_ms = rate > 0 ? 1000 / rate : 0;
  const std::lock_guard lock(mutex_);
  // A higher rate does not wait behind the reservations of a lower one.
  if (gap_ms < reassignment_gap_ms_) next_reassignment_ms_ = 0;
  reassignment_gap_ms_ = gap_ms;
}

std::uint32_t AssignorSet::reserve_reassignment(std::int64_t monotonic_ms) {
  const auto now_ms = static_cast<double>(monotonic_ms);
  const std::lock_guard lock(mutex_);
  ++reassignments_;
  const double start_ms = std::max(next_reassignment_ms_, now_ms);
  next_reassignment_ms_ = start_ms + reassignment_gap_ms_;
  return static_cast<std::uint32_t>(std::min<double>(start_ms - now_ms, INT32_MAX));
}

std::uint64_t AssignorSet::reassignments() const {
  const std::lock_guard lock(mutex_);
  return reassignments_;
}

}  // namespace muster::host
