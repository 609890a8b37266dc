// The first bytes from a load balancer: a header lies within them, and does not depend on what
// follows it or on how it arrives. Its source is an address that can be read back.
#include "net/proxy_header.hpp"

#include <cstdlib>
#include <vector>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace host = muster::host;
  const auto parsed = host::parse_proxy_header({data, size});
  if (!parsed || !*parsed) return 0;
  const host::ProxyHeader& header = **parsed;
  if (header.size > size || !host::has_proxy_signature({data, size})) std::abort();
  if (header.source && muster::base::IpAddress::parse(header.source->text()) != header.source)
    std::abort();
  for (std::size_t arrived = 0; arrived <= header.size; ++arrived) {
    // A copy, so that a sanitizer sees a read past its end.
    const std::vector<std::uint8_t> part(data, data + arrived);
    const auto early = host::parse_proxy_header(part);
    if (!early || (arrived < header.size ? early->has_value() : *early != header)) std::abort();
  }
  return 0;
}
