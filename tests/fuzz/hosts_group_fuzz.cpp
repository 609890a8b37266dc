// Gives each input to the parsers of the hosts' group. What they accept must survive being written
// again, and a leader must make a complete table of it.
#include <algorithm>
#include <cstdlib>

#include <muster/abi/shared_store.h>

#include "hosts/leader.hpp"

namespace muster::kafka_store {
namespace {

void require(bool holds) {
  if (!holds) std::abort();
}

void lead(const MemberMetadata& metadata) {
  MemberMetadata other = metadata;
  other.host.id = metadata.host.details;
  other.host.address = "other:1";
  const MemberMetadata newcomer{{"newcomer", "newcomer:1", 0, metadata.host.details}, 3};
  const LeaderDecision decision =
      decide_generation({{"1", metadata}, {"2", other}, {"3", newcomer}});
  require(decision.admitted.member_ids.size() + decision.refusals.size() == 3);
  require(decode_assignment(encode_assignment(decision.admitted)) == decision.admitted);
  // Several hosts that have neither links nor shards get none yet.
  const Table& table = decision.admitted.table;
  const bool awaits_links = table.hosts.size() > 1 && metadata.owned.empty() &&
                            std::ranges::all_of(table.hosts, [](const Host& host) {
                              return (host.flags & MUSTER_PEER_UNLINKED) != 0;
                            });
  require(std::ranges::count(table.owners, -1) == (awaits_links ? std::ssize(table.owners) : 0));
}

}  // namespace
}  // namespace muster::kafka_store

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace store = muster::kafka_store;
  if (const auto metadata = store::decode_metadata({data, size})) {
    store::require(store::decode_metadata(store::encode_metadata(*metadata)) == metadata);
    if (metadata->shards <= 1'000) store::lead(*metadata);
  }
  if (const auto assignment = store::decode_assignment({data, size})) {
    store::require(store::decode_assignment(store::encode_assignment(*assignment)) == assignment);
  }
  return 0;
}
