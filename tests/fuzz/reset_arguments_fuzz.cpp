// Any bytes as a value of a flag of `muster group reset-offsets`: what is accepted is in range, and
// is read back unchanged from its plain form.
#include "admin/operations/reset_arguments.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace host = muster::host;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto time = host::parse_instant(text)) {
    if (*time < host::Instant{} || host::parse_instant(host::instant_text(*time)) != time) {
      std::abort();
    }
  }
  if (const auto age = host::parse_age(text)) {
    if (host::parse_age(std::to_string(age->count()) + "ms") != age) std::abort();
  }
  if (const auto number = host::parse_offset_number(text)) {
    if (host::parse_offset_number(std::to_string(*number)) != number) std::abort();
  }
  if (const auto topic = host::parse_topic_selection(text)) {
    if (topic->name.empty() || topic->partitions.empty() != (topic->name == text)) std::abort();
    for (const auto [first, last] : topic->partitions) {
      if (first < 0 || first > last) std::abort();
    }
  }
  return 0;
}
