// The settings that a state topic is created with, and which other values are safe.
#pragma once

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <vector>

#include <muster/sdk/text.hpp>

#include "log/settings.hpp"

namespace muster::kafka_store {

using TopicConfigs = std::map<std::string, std::string, std::less<>>;

inline std::optional<std::int64_t> config_number(const TopicConfigs& configs,
                                                 std::string_view name) {
  const auto found = configs.find(name);
  if (found == configs.end()) return std::nullopt;
  const std::string& text = found->second;
  std::int64_t number = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc{}) return {};
  return number;
}

struct TopicRule {
  std::string_view name;
  std::vector<std::string> values;  // all are safe, and the first is the best
  std::string_view risk{};          // of an unsafe value; empty if every value is safe
  bool is_minimum = false;          // any number from the last value up is safe

  // A setting that the upstream does not show counts as safe.
  [[nodiscard]] bool accepts(const TopicConfigs& configs) const {
    const auto found = configs.find(name);
    if (risk.empty() || found == configs.end()) return true;
    if (is_minimum) return config_number(configs, name).value_or(0) >= std::stoll(values.back());
    return std::ranges::count(values, found->second) != 0;
  }
  // For a value that is not accepted.
  [[nodiscard]] std::string danger(const TopicConfigs& configs) const {
    return sdk::text("with ", name, '=', configs.find(name)->second, ", ", risk);
  }
};

inline std::vector<TopicRule> topic_rules(std::size_t replicas) {
  constexpr std::string_view deletes = "Kafka would delete the state of live groups";
  std::vector<std::string> sizes;
  for (std::uint64_t size = max_record_batch_bytes; size >= min_record_batch_bytes; size /= 2) {
    sizes.push_back(sdk::text(size));
  }
  return {
      {"max.message.bytes", sizes, "large groups could not be stored (the minimum is 1 MiB)", true},
      {"cleanup.policy", {"delete"}, "compaction would drop acknowledged writes"},
      {"retention.ms", {"-1"}, deletes},
      {"retention.bytes", {"-1"}, deletes},
      {"min.insync.replicas",
       {replicas > 1 ? "2" : "1"},
       "the loss of one broker could lose acknowledged writes",
       true},
      {"unclean.leader.election.enable", {"false"}, "an election could lose acknowledged writes"},
      {"compression.type", {"producer", "uncompressed"}, "Muster could not read its writes"},
      // The records have no time of their own.
      {"message.timestamp.type", {"LogAppendTime"}},
      // DeleteRecords frees whole segments only.
      {"segment.bytes", {sdk::text(64 << 20)}},
  };
}

// The largest record batch that Muster writes to such a topic. A batch must also fit a segment.
inline std::uint64_t record_batch_limit(const TopicConfigs& configs) {
  constexpr auto most = static_cast<std::int64_t>(max_record_batch_bytes);
  constexpr std::int64_t least = 4'096;  // leaves room beside the headers
  const std::int64_t allowed = std::min(config_number(configs, "max.message.bytes").value_or(most),
                                        config_number(configs, "segment.bytes").value_or(most));
  return static_cast<std::uint64_t>(std::clamp(allowed, least, most));
}

}  // namespace muster::kafka_store
