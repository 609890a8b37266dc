// A batch of questions on its way over one client's upstream connection.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>

#include "probes/plan.hpp"

namespace muster::gateway::probes {

struct Inquiry {
  Plan plan;
  // Runs on the connection's thread after the last response. It is dropped without a call if the
  // connection ends first, or has no session in which the probes could be sent.
  std::move_only_function<void(std::span<const Verdict>)> done;
  bool is_refresh = false;  // no request waits for the verdicts
  std::optional<std::string> client_id{};
  std::size_t sent = 0;  // of the plan's probes
};

}  // namespace muster::gateway::probes
