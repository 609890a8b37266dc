// Messages from another host: whatever is accepted is written and read again without change.
#include "dispatch/cluster/link_messages.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto message = muster::host::decode_link_message({data, size});
  if (!message) return 0;
  const muster::host::Buffer bytes = muster::host::encode_link_message(*message);
  const auto again = muster::host::decode_link_message(bytes);
  if (!again || muster::host::encode_link_message(*again) != bytes) std::abort();
  return 0;
}
