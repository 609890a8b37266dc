// libFuzzer target: the group protocols can read every value of TYPE.member.tags that the host
// accepts. An exception ends the process.
#include <common/group_settings.hpp>
#include <common/member_tags.hpp>
#include <muster/sdk/types.hpp>

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <vector>

#include "config/option_value.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace groups = muster::groups;
  namespace host = muster::host;
  namespace sdk = muster::sdk;
  const auto value =
      host::parse_option(groups::member_tags_option("member.tags"), sdk::as_text({data, size}));
  if (!value) return 0;
  std::vector<muster_str> entries;
  entries.reserve(value->items.size());
  for (const std::string& item : value->items) entries.push_back(sdk::to_str(item));
  const groups::MemberTags tags({entries.data(), static_cast<std::uint32_t>(entries.size())});
  for (const auto& [key, tag] : tags.of({"web-1", "client", "/10.0.0.1"})) {
    if (key.empty() || tag.empty()) std::abort();
  }
  return 0;
}
