// Fuzzes the reader of a state topic. The input is read as a Fetch response. Since few inputs have
// a valid checksum, it is also cut into values, each after its size, that get valid batches.
#include <cstdlib>

#include "log/replay.hpp"
#include "unit/state_log/fake_partition.hpp"

namespace muster::kafka_store {
namespace {

// Whatever state is accepted must survive being written again, as a trim does.
void replay_fuzzed(protocol::Bytes fetched) {
  Replay replay(0, true);
  const auto next = visit_batches(
      fetched, 0, INT64_MAX,
      [&](const LogRecord& record) -> std::expected<void, Loss> {
        replay.add(record);
        return {};
      },
      [&](const Loss& damage) { replay.add_damage(damage); });
  if (!next) return;
  const auto state = std::move(replay).finish();
  if (!state) return;
  protocol::Buffer runs;
  StateSnapshot(state->map).for_each([&](std::uint64_t sequence, sdk::Bytes key, sdk::Bytes value) {
    protocol::Writer out(runs);
    write_run_start(out, sequence, 1);
    write_run_entry(out, key, value);
  });
  const auto again = std::make_shared<StateMap>();
  if (!apply_runs(runs, *again) ||
      fake::to_state(StateSnapshot(again)) != fake::to_state(StateSnapshot(state->map))) {
    std::abort();
  }
}

}  // namespace
}  // namespace muster::kafka_store

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace store = muster::kafka_store;
  store::replay_fuzzed({data, size});
  store::fake::Kafka kafka;
  for (muster::protocol::Reader in({data, size}); in.remaining() > 0;) {
    kafka.append(store::fake::batch_with_value(in.read_raw(in.read_uvarint())));
  }
  store::replay_fuzzed(kafka.fetch(0).value());
  return 0;
}
