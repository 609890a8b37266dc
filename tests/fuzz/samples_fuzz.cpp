// Any bytes as the requests of `muster plugin check`. Reading them also encodes each body.
#include "author/live_check/samples.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  (void)muster::host::live_check::read_samples({reinterpret_cast<const char*>(data), size});
  return 0;
}
