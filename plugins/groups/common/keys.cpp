#include <common/keys.hpp>

#include <muster/sdk/failure.hpp>
#include <muster/sdk/keys.hpp>

#include <charconv>
#include <string>
#include <string_view>

namespace muster::groups {
namespace {

constexpr std::string_view timer_prefixes[] = {"session ", "rebalance ", "join ",       "sync ",
                                               "convert ", "delay ",     "initialize ", "review ",
                                               "adopt ",   "settle ",    "steer ",      "topology ",
                                               "shadow ",  "behind ",    "successor "};
constexpr std::string_view offload_prefixes[] = {"assign",    "trial",   "shadow",
                                                 "rebalance", "preview", "regex"};

}  // namespace

std::string to_text(const TimerKey& key) {
  std::string out(timer_prefixes[static_cast<std::size_t>(key.timer)]);
  sdk::append_key(out, {key.group, key.member});
  return out;
}

std::string to_text(const OffloadKey& key) {
  const std::string_view prefix = offload_prefixes[static_cast<std::size_t>(key.offload)];
  return key.id == 0 ? sdk::text(prefix, ' ', key.group)
                     : sdk::text(prefix, key.id, ' ', key.group);
}

TimerKey parse_timer_key(std::string_view key) {
  for (std::size_t i = 0; i < std::size(timer_prefixes); ++i) {
    if (!sdk::take_prefix(key, timer_prefixes[i])) continue;
    if (const auto of = sdk::parse_member_key(key))
      return {static_cast<Timer>(i), of->group, of->member};
    break;
  }
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "unknown timer key");
}

OffloadKey parse_offload_key(std::string_view key) {
  for (std::size_t i = 0; i < std::size(offload_prefixes); ++i) {
    if (!sdk::take_prefix(key, offload_prefixes[i])) continue;
    std::uint64_t id = 0;
    const auto parsed = std::from_chars(key.data(), key.data() + key.size(), id);
    key.remove_prefix(static_cast<std::size_t>(parsed.ptr - key.data()));
    if (sdk::take_prefix(key, " ")) return {static_cast<Offload>(i), key, id};
    break;
  }
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "unknown task key");
}

}  // namespace muster::groups
