// Steady heartbeats of consumer, share or streams groups against a server: how much of the server's
// CPU each costs, and how long it takes.
//
//   heartbeat_load consumer|share|streams|echo HOST PORT SERVER_PID CONNECTIONS MEMBERS GROUPS
//       IN_FLIGHT WARM_SECONDS SECONDS [OTHER_PID]...
//
// Prints one JSON line.
#include "heartbeats/consumer_member.hpp"
#include "heartbeats/share_member.hpp"
#include "heartbeats/streams_member.hpp"

#include <cstdlib>
#include <iostream>
#include <string_view>

namespace muster::bench {
namespace {

template <class Protocol>
void run(const Setting& setting, bool is_echo = false) {
  Load<Protocol> load(setting);
  load.prepare(is_echo);
  if (!is_echo) load.settle();
  load.run(setting.warm_seconds, false);
  load.run(setting.seconds, true);
  load.report();
}

int usage() {
  std::cerr << "usage: heartbeat_load consumer|share|streams|echo HOST PORT SERVER_PID CONNECTIONS "
               "MEMBERS "
               "GROUPS IN_FLIGHT WARM_SECONDS SECONDS [OTHER_PID]...\n";
  return 2;
}

}  // namespace
}  // namespace muster::bench

int main(int argc, char** argv) {
  using namespace muster::bench;
  if (argc < 11) return usage();
  const std::string_view protocol = argv[1];
  Setting setting{argv[2],
                  static_cast<std::uint16_t>(std::atoi(argv[3])),
                  std::atoi(argv[4]),
                  std::atoi(argv[5]),
                  std::atoi(argv[6]),
                  std::atoi(argv[7]),
                  std::atoi(argv[8]),
                  std::atof(argv[9]),
                  std::atof(argv[10])};
  for (int i = 11; i < argc; ++i) setting.other_pids.push_back(std::atoi(argv[i]));
  try {
    if (protocol == "consumer" || protocol == "echo") {
      run<ConsumerProtocol>(setting, protocol == "echo");
    } else if (protocol == "share") {
      run<ShareProtocol>(setting);
    } else if (protocol == "streams") {
      run<StreamsProtocol>(setting);
    } else {
      return usage();
    }
  } catch (const std::exception& error) {
    std::cerr << "heartbeat_load: " << error.what() << "\n";
    return 1;
  }
  return 0;
}
