// The console consumer's side of the protocol: lookup, registration, heartbeats and rediscovery.
#pragma once

#include <regex>

#include "reader.hpp"

namespace muster::registration {

struct Arguments {
  std::vector<Address> bootstrap;
  std::string group;
  std::string client_id = "register-consumer";
  std::vector<std::string> topics;
  std::optional<std::regex> include;
  Timing timing{10'000, 3, 3};
  ApiKeys keys;
  Output output;
};

// Consumes until a signal arrives or enough records are printed. Throws on a permanent error.
void consume(Arguments arguments);

}  // namespace muster::registration
