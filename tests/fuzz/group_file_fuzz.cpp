// Any bytes as the input of `muster assign`: what is accepted is written and read back unchanged,
// and gives a view that the host can copy at every step. A small group also goes through the first
// seconds of a simulation, in which its members keep what they have.
#include "author/offline/group_file.hpp"
#include "author/offline/group_view.hpp"
#include "author/simulation/assignor_input.hpp"
#include "author/simulation/assumptions.hpp"

#include <cstdlib>

namespace {

namespace offline = muster::host::offline;
namespace simulation = muster::host::simulation;

void simulate_start(offline::Group group) {
  constexpr std::uint32_t seconds = 3;
  std::size_t size = group.members.size();
  for (const auto& [name, topic] : group.topics) size += topic.size;
  if (size > 1000 || group.type == offline::GroupType::share) return;
  if (!simulation::complete(group, 1, seconds)) return;
  const simulation::Traffic traffic(group, 1, seconds);
  simulation::Clients clients(group, traffic, 1000, [](auto...) {});
  simulation::AssignorInput input(group, traffic, clients, true);
  auto event = group.events.begin();
  for (std::int64_t now_ms = 0; now_ms < seconds * 1000L; now_ms += simulation::tick_ms) {
    for (; event != group.events.end() && event->at_ms <= now_ms; ++event) clients.apply(*event);
    if (!clients.present().empty()) (void)offline::GroupView(input.at(now_ms)).new_run(true);
    clients.tick(now_ms);
    for (std::uint32_t unit = 0; unit < traffic.size(); ++unit) {
      const std::int64_t end = traffic.readable_end(unit, simulation::Traffic::stage_at(now_ms));
      if (clients.units()[unit].position > end) std::abort();
    }
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto groups = offline::read_group_file(text, offline::GroupType::consumer);
  if (!groups) return 0;
  const std::string written = offline::write_group_file(*groups);
  const auto again = offline::read_group_file(written, offline::GroupType::share);
  if (!again || offline::write_group_file(*again) != written) std::abort();
  int views = 0;
  for (const offline::Group& group : *groups) {
    const auto walked = offline::walk(group, [&](const offline::Event&, offline::Group& now) {
      if (!now.members.empty()) (void)offline::GroupView(now).new_run(true);
      return ++views < 8;
    });
    if (!walked) std::abort();
  }
  simulate_start(groups->front());
  return 0;
}
