// Any bytes as the record of a transactional id. Whatever the coordinator loads, and whatever the
// state machine makes of it, must be readable again, or the shard could never reload.
#include <cstdint>
#include <cstdlib>

#include <muster/sdk/failure.hpp>

#include "state_machine.hpp"

namespace muster::transactions {
namespace {

void check_round_trip(const Transaction& transaction) {
  const protocol::Buffer value = record_value(transaction, 1);
  if (record_value(parse_value(value), 1) != value) std::abort();
}

void check_transitions(const Transaction& loaded) {
  const Context context{1000, 2, 42};
  check_round_trip(loaded);
  if (loaded.is_prepared()) check_round_trip(completed(loaded, context.now_ms));
  for (const Verdict& verdict : {init_producer(&loaded, {}, 1, context),
                                 add_partitions(&loaded, loaded.producer, {{"t", {0}}}, 2, context),
                                 end_transaction(&loaded, loaded.producer, true, 0, context),
                                 end_transaction(&loaded, loaded.producer, false, 2, context)}) {
    if (verdict.next) check_round_trip(*verdict.next);
  }
}

}  // namespace
}  // namespace muster::transactions

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  muster::transactions::Transaction loaded;
  try {
    loaded = muster::transactions::parse_value({data, size});
  } catch (const muster::sdk::Failure&) {
    return 0;
  }
  muster::transactions::check_transitions(loaded);
  return 0;
}
