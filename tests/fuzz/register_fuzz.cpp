// The register protocol. The input is a scenario, the body of a request, or damage to stored
// records, which must either load or be reported as corrupt.
#include <cstdlib>

#include "unit/register/scenario.hpp"

namespace muster::registration {
namespace {

void load_damaged(const muster_plugin& plugin, testing::Choices choices) {
  Rig before(plugin);
  before.open();
  Client client{1};
  before.enter(client);
  before.finish_run();

  Rig rig(plugin);
  for (const auto& [stored_key, stored] : before.shard.stored) {
    Buffer key = stored_key;
    Buffer value = stored.second;
    for (int left = choices.below(4); left > 0; --left) {
      Buffer& damaged = choices.below(8) == 0 ? key : value;
      const std::size_t at = choices.byte() % damaged.size();
      damaged[at] = choices.byte();
    }
    if (choices.below(8) == 0) value = choices.buffer();
    rig.store(key, value);
  }
  const muster_code code = rig.try_open();
  if (code == MUSTER_CORRUPT) return;
  if (code != MUSTER_OK) std::abort();
  if (rig.heartbeat(client) == Error::none) rig.commit(client, {"t", 0});
  rig.enter(client);
  rig.pass(std::int64_t{1} << 32);
  while (rig.running) rig.finish_run();
}

void send_to_every_api(const muster_plugin& plugin, Bytes body) {
  Rig rig(plugin);
  rig.open();
  const auto send = [&](std::int16_t key, std::int16_t version) {
    rig.send(rig.spec(key, {body.begin(), body.end()}, 1, version));
  };
  send(rig.keys.lookup, 0);
  send(rig.keys.register_consumer, 0);
  send(rig.keys.register_consumer, 1);
  send(rig.keys.heartbeat, 0);
  while (rig.running) rig.finish_run();
  rig.fail_over();
}

}  // namespace
}  // namespace muster::registration

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const muster_plugin& plugin = *muster_plugin_entry(MUSTER_ABI_MAJOR);
  if (size == 0) return 0;
  const muster::protocol::Bytes input(data + 1, size - 1);
  switch (data[0] % 4) {
    case 0: muster::registration::Scenario(plugin).play(input); break;
    case 1: muster::registration::send_to_every_api(plugin, input); break;
    default: muster::registration::load_damaged(plugin, muster::testing::Choices(input));
  }
  return 0;
}
