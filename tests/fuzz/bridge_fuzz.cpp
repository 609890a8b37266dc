// A message from Python or a JVM: it is read within its bytes or refused, and any value that is
// written is read back. The same bytes serve as a JVM's flag and as a line of its output.
#include "fields.hpp"
#include "jvm.hpp"

#include <muster/sdk/failure.hpp>
#include <muster/sdk/types.hpp>

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

namespace {

// Returns the number of bytes in the strings of the field "a", or 0 if the message is refused.
std::size_t read_all(std::string_view message) {
  try {
    const muster::bridge::Fields fields(message);
    std::size_t total = 0;
    for (const std::string_view text : fields.strings("a")) total += text.size();
    if (fields.numbers("a").size() * 4 != fields.text("a").size()) std::abort();
    return total;
  } catch (const muster::sdk::Failure&) {
    return 0;
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace bridge = muster::bridge;
  const std::string_view input = muster::sdk::as_text({data, size});
  const muster_str item = muster::sdk::to_str(input);
  bridge::FieldWriter written;
  written.array("b", &item, 1).text("a", input);
  if (read_all(input) > size || read_all(written.bytes()) > size) std::abort();
  const bridge::Fields fields(written.bytes());
  if (fields.text("a") != input || fields.strings("b") != std::vector{input}) std::abort();
  const auto level = bridge::level_of_java_line(input, MUSTER_LOG_WARN, MUSTER_LOG_INFO);
  if (!level && !input.contains("Picked up")) std::abort();
  const std::string heap(input);
  if (bridge::limits_heap_tightly("-Xmx" + heap) !=
      bridge::limits_heap_tightly("MaxHeapSize=" + heap))
    std::abort();
  return 0;
}
