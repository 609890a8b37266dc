// Transactions in the offsets plugin. The input damages commits, markers, the coordinator's
// responses and a stored record. Every parked commit must get a response, the state must survive a
// reload, and the record must either load or be reported as corrupt.
#include <cstdlib>

#include "damage.hpp"
#include "unit/offsets/transactions_fixture.hpp"

namespace muster::offsets {
namespace {

RequestSpec commit_or_marker(OffsetsRig& rig, testing::Choices& choices) {
  const Sender sender{choices.below(3), choices.below(4)};
  if (choices.below(3) == 0) {
    const MarkerSpec marker{sender, choices.below(2) == 0,
                            static_cast<std::int8_t>(choices.below(3)), choices.below(2)};
    return spec_of(marker_request(marker), static_cast<std::int16_t>(1 + choices.below(2)));
  }
  const auto request = transactional_request(rig, sender, "g", {{"orders", choices.below(4), 1}});
  return spec_of(request, choices.below(7));
}

void run_transactions(testing::Choices choices) {
  OffsetsRig rig{Door::linked};
  std::vector<std::uint64_t> parked;
  std::uint64_t token = 0;
  while (!choices.empty()) {
    RequestSpec spec = commit_or_marker(rig, choices);
    testing::damage(spec.body, choices);
    rig.try_refuse(spec, code(Error::not_coordinator));
    for (const testing::RoutedPart& part : rig.route(spec).parts) {
      if (part.scope == MUSTER_SCOPE_TOPIC) continue;
      spec.body = part.body;
      spec.id = ++token;
      const Outcome outcome = rig.decide(spec);
      if (outcome.code != MUSTER_OK) std::abort();
      if (!outcome.parks.empty()) parked.push_back(token);
    }
    for (; !parked.empty() && choices.below(3) != 1; parked.pop_back()) {
      Buffer response = coordinator_response(Error::none);
      testing::damage(response, choices);
      if (reply_with(rig, parked.back(), response).completions.size() != 1) std::abort();
    }
  }
  rig.reload();
}

void replay_damaged(testing::Choices choices) {
  OffsetsRig rig{Door::linked};
  const RequestSpec spec = spec_of(transactional_request(rig, {}, "g", {{"orders", 0, 1}}), 5);
  rig.decide(spec);
  for (Write write : reply_with(rig, spec.id, coordinator_response(Error::none)).records()) {
    testing::damage(write.key, choices);
    testing::damage(write.value.value(), choices);
    const muster_code result = rig.replay(false, write.key, write.value);
    if (result != MUSTER_OK && result != MUSTER_CORRUPT) std::abort();
  }
}

}  // namespace
}  // namespace muster::offsets

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  muster::offsets::run_transactions(muster::testing::Choices{{data, size}});
  muster::offsets::replay_damaged(muster::testing::Choices{{data, size}});
  return 0;
}
