// libFuzzer target: a history loads any records, stays within its limits, and stores what it can
// load again. The input is a sequence of keys and values, each after a byte with its length.
#include "runtime/history/history.hpp"

#include <algorithm>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace host = muster::host;
  constexpr std::size_t max_bytes = 4096;
  host::Bytes rest(data, size);
  const auto next = [&] {
    if (rest.empty()) return rest;
    const host::Bytes part = rest.subspan(1, std::min<std::size_t>(rest[0], rest.size() - 1));
    rest = rest.subspan(1 + part.size());
    return part;
  };
  host::History history(0, max_bytes);
  while (!rest.empty()) {
    const host::Bytes key = next();
    history.restore(key, next());
  }
  history.finish_restore([](std::string_view group) { return group != "gone"; });
  history.act("g", host::OperatorAction(muster_operator_action{}), 1);
  history.start("g", host::RebalanceStart(muster_rebalance_start{}), 2);
  if (history.bytes() > max_bytes) std::abort();

  host::History copy(0, max_bytes);
  history.save(UINT32_MAX, [&](muster_bytes key, muster_bytes value) {
    if (value.data != nullptr) copy.restore({key.data, key.size}, {value.data, value.size});
  });
  if (copy.find("g") == nullptr) std::abort();
  return 0;
}
