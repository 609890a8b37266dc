// A loaded assignor. It is immutable: a reload publishes a new one, and runs in flight keep the old
// one alive.
#pragma once

#include <muster/abi/assignor.h>

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace muster::host {

// What the callbacks of an isolated assignor return, besides the ABI's codes, if its process fails.
inline constexpr muster_code process_died = -101;
inline constexpr muster_code process_timed_out = -102;
inline constexpr muster_code process_out_of_memory = -103;
inline constexpr muster_code process_unavailable = -104;  // cannot start, or is in back-off

// A copy of the values that an assignor's options had for one group at one time.
class PinnedOptions {
 public:
  virtual ~PinnedOptions() = default;
  // The values in the form of muster_assignor_info.options.
  [[nodiscard]] virtual const std::string& text() const = 0;
  // The MUSTER_ASSIGNOR_... flags that these values add to those of the table.
  [[nodiscard]] virtual std::uint32_t flags() const { return 0; }
  // Whether the group keeps co-partitioned topics together.
  [[nodiscard]] virtual bool joins_topics() const { return false; }
  // Runs `call`, during which the assignor's options table returns these values.
  virtual void while_pinned(const std::function<void()>& call) const = 0;
};

// The group configs that hold for one run alone, by name.
using RunOptions = std::map<std::string, std::string, std::less<>>;
using ProposedOptions = std::expected<std::shared_ptr<const PinnedOptions>, std::string>;

struct Assignor {
  std::string interface_id;
  std::string name;           // PLUGIN/EXPORT, or EXPORT alone
  bool is_qualified = false;  // EXPORT alone means another assignor, and does not identify this one
  const void* table = nullptr;
  // What the table's `create` returned. The last owner destroys it, which does not block.
  std::shared_ptr<void> self;
  std::string version;
  std::uint64_t build = 0;       // see muster_assignor_info
  std::int64_t deadline_ms = 0;  // 0: the host's default
  bool isolated = false;         // its callbacks then return within two deadlines
  // Callable on any thread. It is empty if the assignor has no options.
  std::function<std::shared_ptr<const PinnedOptions>(std::string_view group)> pin_options;
  // The same with some values replaced. The error names one that is unknown or invalid.
  std::function<ProposedOptions(std::string_view group, const RunOptions&)> propose_options;

  [[nodiscard]] bool is_built_in() const { return build == 0; }
};

}  // namespace muster::host
