// Any bytes as a pattern: RE2 must compile whatever the translator accepts.
#include <patterns/pattern.hpp>

#include <cstdint>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (!muster::patterns::translate(text)) return 0;
  const muster::patterns::Pattern pattern(text);
  if (!pattern.compiled()) std::abort();
  (void)pattern.matches("prod-orders.v1");
  return 0;
}
