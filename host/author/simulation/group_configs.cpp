#include "author/simulation/group_configs.hpp"

#include "config/muster_apis.hpp"

#include <base/ascii.hpp>
#include <base/successors.hpp>

#include <algorithm>
#include <charconv>
#include <format>

namespace muster::host::simulation {
namespace {

constexpr const char* period_suffix = ".assignor.period.ms";
constexpr const char* heartbeat_suffix = ".heartbeat.interval.ms";

}  // namespace

offline::Names GroupConfigs::names() {
  offline::Names all{co_partitioned_option, base::successor_wait_config};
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
  struct Number {
    std::string name;
    std::int64_t* value;
    std::int64_t least;
    std::int64_t most = INT32_MAX;
  };
  std::vector<Number> numbers{{to_string(type) + period_suffix, &configs.period_ms, 0},
                              {to_string(type) + heartbeat_suffix, &configs.heartbeat_ms, 1}};
  if (type == offline::GroupType::consumer) {
    numbers.emplace_back(base::successor_wait_config, &configs.successor_wait_ms, 0,
                         base::Successors::bar_ms);
  }
  for (const auto& [name, text] : options) {
    const auto whole = std::ranges::find(numbers, name, &Number::name);
    if (whole != numbers.end()) {
      std::int64_t number = 0;
      const char* const end = text.data() + text.size();
      const auto parsed = std::from_chars(text.data(), end, number);
      if (parsed.ec != std::errc() || parsed.ptr != end || number < whole->least ||
          number > whole->most) {
        return std::unexpected(std::format("{}: expected a whole number from {} to {}", name,
                                           whole->least, whole->most));
      }
      *whole->value = number;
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
