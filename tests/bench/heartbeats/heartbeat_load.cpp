// Steady heartbeats of consumer, share or streams groups against a server: how much of the server's
// CPU each costs, and how long it takes.
//
//   heartbeat_load consumer|share|streams HOST PORT SERVER_PID CONNECTIONS MEMBERS GROUPS IN_FLIGHT
//       WARM_SECONDS SECONDS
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
void run(const Setting& setting) {
  Load<Protocol> load(setting);
  load.prepare();
  load.settle();
  load.run(setting.warm_seconds, false);
  load.run(setting.seconds, true);
  load.report();
}

int usage() {
  std::cerr
      << "usage: heartbeat_load consumer|share|streams HOST PORT SERVER_PID CONNECTIONS MEMBERS "
         "GROUPS IN_FLIGHT WARM_SECONDS SECONDS\n";
  return 2;
}

}  // namespace
}  // namespace muster::bench

int main(int argc, char** argv) {
  using namespace muster::bench;
  if (argc != 11) return usage();
  const std::string_view protocol = argv[1];
  const Setting setting{argv[2],
                        static_cast<std::uint16_t>(std::atoi(argv[3])),
                        std::atoi(argv[4]),
                        std::atoi(argv[5]),
                        std::atoi(argv[6]),
                        std::atoi(argv[7]),
                        std::atoi(argv[8]),
                        std::atof(argv[9]),
                        std::atof(argv[10])};
  try {
    if (protocol == "consumer") {
      run<ConsumerProtocol>(setting);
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
