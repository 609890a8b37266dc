// The plugin's options. Any thread.
#pragma once

#include <muster/abi/partition_assignor.h>

#include <muster/sdk/options.hpp>

#include <algorithm>
#include <string>
#include <vector>

#include "wire.hpp"

namespace muster::registration {

constexpr sdk::DeclaredOption positive_option(const char* name, const char* by_default) {
  return sdk::int_option(name).by_default(by_default).range("1", "2147483647");
}

// Kafka's keys lie below this range, and Muster's own above it.
constexpr sdk::DeclaredOption api_key_option(const char* name, const char* by_default) {
  return sdk::int_option(name).by_default(by_default).range("1000", "32699");
}

inline constexpr muster_option declared_options[] = {
    sdk::list_option("group.register.assignors")
        .by_default("uniform,range")
        .names(MUSTER_IFACE_PARTITION_ASSIGNOR)
        .doc("Assignors of register groups; each is the fallback of the one before it."),
    positive_option("group.register.failed.heartbeat.threshold", "3")
        .doc("Missed heartbeats after which a consumer that registered with version 0 is dead."),
    api_key_option("group.register.heartbeat.api.key", "30002").doc("API key of the heartbeat."),
    positive_option("group.register.heartbeat.frequency", "3")
        .doc("Heartbeats per session timeout of a consumer that registered with version 0."),
    api_key_option("group.register.lookup.api.key", "30000")
        .doc("API key of the coordinator lookup."),
    positive_option("group.register.max.session.timeout.ms", "1800000")
        .doc("Longest session timeout, and longest silence, that a consumer may ask for."),
    positive_option("group.register.max.size", "2147483647").doc("Most consumers in a group."),
    positive_option("group.register.min.session.timeout.ms", "1000")
        .doc("Shortest session timeout that a consumer may ask for."),
    api_key_option("group.register.register.api.key", "30001").doc("API key of RegisterConsumer."),
    sdk::string_option("register.assignor.name")
        .per_group()
        .names(MUSTER_IFACE_PARTITION_ASSIGNOR)
        .doc("Assignor that the group tries before those of group.register.assignors."),
};

class Settings {
 public:
  explicit Settings(const sdk::Options& options)
      : keys{read<std::int16_t>(options, "group.register.lookup.api.key"),
             read<std::int16_t>(options, "group.register.register.api.key"),
             read<std::int16_t>(options, "group.register.heartbeat.api.key")},
        min_session_timeout_ms(read(options, "group.register.min.session.timeout.ms")),
        max_session_timeout_ms(read(options, "group.register.max.session.timeout.ms")),
        frequency(read(options, "group.register.heartbeat.frequency")),
        threshold(read(options, "group.register.failed.heartbeat.threshold")),
        max_size(read<std::size_t>(options, "group.register.max.size")),
        listed_(options, "group.register.assignors"),
        named_(options, "register.assignor.name") {
    if (listed_().empty()) {
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "group.register.assignors must not be empty");
    }
    if (min_session_timeout_ms > max_session_timeout_ms) {
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                         "group.register.min.session.timeout.ms must not exceed "
                         "group.register.max.session.timeout.ms");
    }
  }

  // The distinct assignors of a group, in the order in which they are tried. A reload or a group
  // config can change them.
  [[nodiscard]] std::vector<std::string> assignors(std::string_view group) const {
    std::vector<std::string> names;
    const auto add = [&](std::string_view name) {
      if (!name.empty() && std::ranges::count(names, name) == 0) names.emplace_back(name);
    };
    add(named_(group));
    for (const std::string_view name : listed_()) add(name);
    return names;
  }

  const ApiKeys keys;
  const std::int32_t min_session_timeout_ms, max_session_timeout_ms, frequency, threshold;
  const std::size_t max_size;

 private:
  template <class Number = std::int32_t>
  static Number read(const sdk::Options& options, std::string_view name) {
    return static_cast<Number>(sdk::Int64Option(options, name)());
  }

  sdk::ListOption listed_;
  sdk::StringOption named_;
};

}  // namespace muster::registration
