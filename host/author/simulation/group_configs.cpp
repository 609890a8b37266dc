#include "author/simulation/group_configs.hpp"

#include "config/muster_apis.hpp"

#include <base/ascii.hpp>

#include <charconv>

namespace muster::host::simulation {
namespace {

constexpr const char* period_suffix = ".assignor.period.ms";
constexpr const char* heartbeat_suffix = ".heartbeat.interval.ms";

}  // namespace

offline::Names GroupConfigs::names() {
  offline::Names all{co_partitioned_option};
  for (const std::string type : {"consumer", "streams"}) {
    all.insert(all.end(), {type + period_suffix, type + heartbeat_suffix});
  }
  return all;
}

std::expected<GroupConfigs, std::string> GroupConfigs::read(offline::GroupType type,
                                                            const offline::OptionTexts& options) {
  GroupConfigs configs;
  // Streams clients get the host's short interval, which librdkafka's consumers do not.
  if (type == offline::GroupType::streams) configs.heartbeat_ms = 250;
  for (const auto& [name, text] : options) {
    const bool is_period = name == to_string(type) + period_suffix;
    if (is_period || name == to_string(type) + heartbeat_suffix) {
      const std::int32_t least = is_period ? 0 : 1;
      std::int32_t number = 0;
      const char* const end = text.data() + text.size();
      const auto parsed = std::from_chars(text.data(), end, number);
      if (parsed.ec != std::errc() || parsed.ptr != end || number < least) {
        return std::unexpected(name + ": expected a whole number from " + std::to_string(least) +
                               " to 2147483647");
      }
      (is_period ? configs.period_ms : configs.heartbeat_ms) = number;
    } else if (name == co_partitioned_option && type == offline::GroupType::consumer) {
      const std::string word = base::lower_case(text);
      if (word != "true" && word != "false") {
        return std::unexpected(name + ": expected true or false");
      }
      configs.joins_topics = word == "true";
    }
  }
  return configs;
}

}  // namespace muster::host::simulation
