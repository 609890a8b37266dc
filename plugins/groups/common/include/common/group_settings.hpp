// The options that consumer, share and streams groups have in common. Returned views are valid
// until the callback returns. Any thread.
#pragma once

#include <muster/abi/assignor.h>
#include <muster/abi/task_assignor.h>
#include <common/expulsion_log.hpp>
#include <common/member_timing.hpp>
#include <muster/sdk/options.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace muster::groups {

struct GroupType {
  std::string_view name;  // as in option names: "consumer"
  std::string_view assignor_interface;
  std::string_view last_resort;  // the built-in assignor that follows the list as a fallback

  // The kind of offload that runs this assignor.
  [[nodiscard]] std::string kind_of(std::string_view assignor) const {
    return sdk::text(assignor_interface, ' ', assignor);
  }
};

// The inverse of GroupType::kind_of().
inline std::string_view assignor_of(std::string_view kind) {
  return kind.substr(kind.find(' ') + 1);
}

// Returns "EXPORT" for "PLUGIN/EXPORT". Clients and tools use that name.
inline std::string_view short_name(std::string_view assignor) {
  return assignor.substr(assignor.rfind('/') + 1);
}

// The value of TYPE.assignor.on.failure for which keeps_owners_on_failure() returns this, if not 0.
inline std::string_view on_failure_value(std::uint32_t keeps_owners) {
  return keeps_owners == MUSTER_KEEP_ONLY_OWNERS ? "freeze" : "keep";
}

class GroupSettings {
 public:
  GroupSettings(const sdk::Host& host, const sdk::Options& options, const GroupType& type);

  [[nodiscard]] const GroupType& type() const { return type_; }
  [[nodiscard]] std::int64_t max_size() const { return max_size_; }
  // How long a heartbeat waits for the assignment that it triggered; 0 disables waiting.
  [[nodiscard]] std::uint32_t assignor_wait_ms() const { return assignor_wait_ms_; }
  [[nodiscard]] std::uint32_t session_timeout_ms(std::string_view group) const {
    return static_cast<std::uint32_t>(session_timeout_(group));
  }
  [[nodiscard]] const MemberTiming& timing() const { return timing_; }
  [[nodiscard]] const ExpulsionLog& expulsions() const { return expulsions_; }
  // These two are the options' values, which timing() may shorten.
  [[nodiscard]] std::int32_t heartbeat_interval_ms(std::string_view group) const {
    return static_cast<std::int32_t>(heartbeat_interval_(group));
  }
  [[nodiscard]] std::int64_t assignment_interval_ms(std::string_view group) const {
    return assignment_interval_(group);
  }

  // The configured list, which is never empty. Its first entry is the default. A reload can change
  // it.
  [[nodiscard]] std::vector<std::string_view> assignors() const;
  // These two are empty if the group config is not set.
  [[nodiscard]] std::string_view configured_assignor(std::string_view group) const;
  [[nodiscard]] std::string_view shadow_assignor(std::string_view group) const;
  // 0 disables periodic runs.
  [[nodiscard]] std::int64_t assignor_period_ms(std::string_view group) const {
    return period_(group);
  }
  // The muster_run_settings.keeps_owners of a failing assignor's fallback. If the assignor
  // `leaves_unassigned`, the default is `freeze`. That flag means nothing for a task assignor.
  [[nodiscard]] std::uint32_t keeps_owners_on_failure(std::string_view group,
                                                      bool leaves_unassigned) const {
    const std::string_view value = on_failure_(group);
    if (value.empty() && leaves_unassigned &&
        type_.assignor_interface != MUSTER_IFACE_TASK_ASSIGNOR)
      return MUSTER_KEEP_ONLY_OWNERS;
    if (value == "freeze") return MUSTER_KEEP_ONLY_OWNERS;
    return value == "keep" ? 1 : 0;
  }
  // The entries for MemberTags.
  [[nodiscard]] sdk::Strings member_tags(std::string_view group) const {
    return member_tags_(group);
  }

 private:
  GroupType type_;
  MemberTiming timing_;
  ExpulsionLog expulsions_;
  std::int64_t max_size_;
  std::uint32_t assignor_wait_ms_;
  sdk::Int64Option session_timeout_;
  sdk::Int64Option heartbeat_interval_;
  sdk::Int64Option assignment_interval_;
  sdk::ListOption assignors_;
  sdk::StringOption assignor_;
  sdk::StringOption shadow_;
  sdk::Int64Option period_;
  sdk::StringOption on_failure_;
  sdk::ListOption member_tags_;
};

// Declarations of Kafka's options. Each group type adds its defaults.
constexpr sdk::DeclaredOption session_timeout_option(const char* name) {
  return sdk::int_option(name)
      .range("1", "2147483647")
      .doc("Time without a heartbeat after which a member is removed.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption min_session_timeout_option(const char* name) {
  return sdk::int_option(name)
      .range("1", "2147483647")
      .doc("Minimum session timeout that a group config may set.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption max_session_timeout_option(const char* name) {
  return sdk::int_option(name)
      .range("1", "2147483647")
      .doc("Maximum session timeout that a group config may set.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption heartbeat_interval_option(const char* name) {
  return sdk::int_option(name)
      .range("1", "2147483647")
      .doc("Heartbeat interval sent to members.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption min_heartbeat_interval_option(const char* name) {
  return sdk::int_option(name)
      .range("1", "2147483647")
      .doc("Minimum heartbeat interval that a group config may set.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption max_heartbeat_interval_option(const char* name) {
  return sdk::int_option(name)
      .range("1", "2147483647")
      .doc("Maximum heartbeat interval that a group config may set.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption assignment_interval_option(const char* name) {
  return sdk::int_option(name)
      .range("0", "2147483647")
      .doc("Minimum time between two assignments of a group; 0 disables the delay.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption min_assignment_interval_option(const char* name) {
  return sdk::int_option(name)
      .range("0", "2147483647")
      .doc("Minimum assignment interval that a group config may set.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption max_assignment_interval_option(const char* name) {
  return sdk::int_option(name)
      .range("0", "2147483647")
      .doc("Maximum assignment interval that a group config may set.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption assignor_offload_option(const char* name) {
  return sdk::bool_option(name)
      .internal()
      .doc("Accepted for Kafka compatibility; assignors always run on worker threads.")
      .since("0.1.0");
}
inline constexpr muster_option protocols_option =
    sdk::list_option("group.coordinator.rebalance.protocols")
        .by_default("classic,consumer,streams")
        .one_of("classic,consumer,share,streams")
        .doc("Enabled group protocols.")
        .since("0.1.0");
constexpr sdk::DeclaredOption group_assignment_interval_option(const char* name) {
  return sdk::int_option(name)
      .range("0", "2147483647")
      .doc("Minimum time between two assignments of the group; 0 disables the delay.")
      .since("0.1.0");
}

// Declarations of the options above that Kafka does not have.
constexpr muster_option shadow_option(const char* name, const char* assignor_interface) {
  return sdk::string_option(name)
      .per_group()
      .names(assignor_interface)
      .doc(
          "Shadow assignor, whose results are measured for comparison with the group's assignor "
          "but never applied.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption period_option(const char* name) {
  return sdk::int_option(name)
      .by_default("10000")
      .range("0", "2147483647")
      .doc("Time between runs of an assignor that uses lag, load or time; 0 disables these runs.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption on_failure_option(const char* name) {
  return sdk::string_option(name)
      .one_of("fallback,keep,freeze")
      .doc(
          "While the assignor fails, its fallback reassigns the group (fallback), places only what "
          "has no owner (keep), or assigns nothing new (freeze). If unset, it is freeze for an "
          "assignor that may leave partitions unassigned, and fallback for others.")
      .since("0.1.0");
}
constexpr sdk::DeclaredOption member_tags_option(const char* name) {
  return sdk::list_option(name)
      .by_default("")
      .one_of("<pattern>:<key>=<value>")
      .doc("Tags for assignors to read, given to members by instance id, client id or host.")
      .since("0.1.0");
}
inline constexpr muster_option assignor_wait_option =
    sdk::long_option("assignor.wait.ms")
        .by_default("250")
        .range("0", "60000")
        .doc("How long a heartbeat waits for the assignment it triggered; 0 disables waiting.")
        .since("0.1.0");

// Whether group.coordinator.rebalance.protocols lists this type.
bool is_in_protocols(const sdk::Options& options, std::string_view type);

}  // namespace muster::groups
