// The options that consumer, share and streams groups have in common. Returned views are valid
// until the callback returns. Any thread.
#pragma once

#include <muster/sdk/options.hpp>

#include <cstdint>
#include <string_view>
#include <vector>

namespace muster::groups {

struct GroupType {
  std::string_view name;  // as in option names: "consumer"
  std::string_view assignor_interface;
};

// Returns "EXPORT" for "PLUGIN/EXPORT". Clients and tools use that name.
inline std::string_view short_name(std::string_view assignor) {
  return assignor.substr(assignor.rfind('/') + 1);
}

class GroupSettings {
 public:
  GroupSettings(const sdk::Options& options, const GroupType& type);

  [[nodiscard]] const GroupType& type() const { return type_; }
  [[nodiscard]] std::int64_t max_size() const { return max_size_; }
  // How long a heartbeat waits for the assignment that it triggered; 0 disables waiting.
  [[nodiscard]] std::uint32_t assignor_wait_ms() const { return assignor_wait_ms_; }
  [[nodiscard]] std::uint32_t session_timeout_ms(std::string_view group) const {
    return static_cast<std::uint32_t>(session_timeout_(group));
  }
  [[nodiscard]] std::int32_t heartbeat_interval_ms(std::string_view group) const {
    return static_cast<std::int32_t>(heartbeat_interval_(group));
  }
  [[nodiscard]] std::int64_t assignment_interval_ms(std::string_view group) const {
    return assignment_interval_(group);
  }

  // The configured list, which is never empty. Its first entry is the default.
  [[nodiscard]] std::vector<std::string_view> assignors() const;

 private:
  GroupType type_;
  std::int64_t max_size_;
  std::uint32_t assignor_wait_ms_;
  sdk::Int64Option session_timeout_;
  sdk::Int64Option heartbeat_interval_;
  sdk::Int64Option assignment_interval_;
  sdk::ListOption assignors_;
};

// Whether group.coordinator.rebalance.protocols lists this type.
bool is_in_protocols(const sdk::Options& options, std::string_view type);

}  // namespace muster::groups
