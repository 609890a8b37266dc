// What an assignor sees of a simulated group. The loads and the progress come from the host's own
// code, which gets the simulated offsets and time.
#pragma once

#include "author/simulation/clients.hpp"
#include "runtime/assignors/loads.hpp"

namespace muster::host::simulation {

class AssignorInput {
 public:
  // The arguments must outlive this object.
  AssignorInput(const offline::Group& start, const Traffic& traffic, const Clients& clients,
                bool wants_loads);

  // The input of a run at this time. Each call is one sample in the host's history.
  [[nodiscard]] offline::Group at(std::int64_t now_ms);

 private:
  using OffsetsOf = std::function<muster_load(std::uint32_t unit)>;

  void recall_past();
  ViewLoads sample(std::int64_t now_ms, const OffsetsOf& offsets_of);
  void add_loads(offline::Group& group, std::int64_t now_ms);
  [[nodiscard]] offline::Member member_at(std::uint32_t index, std::int64_t now_ms) const;

  const Traffic& traffic_;
  const Clients& clients_;
  bool wants_loads_;
  offline::Group fixed_;  // what no run changes
  std::vector<muster_str> names_;
  ProduceRates rates_;
  GroupMeter meter_;
};

}  // namespace muster::host::simulation
