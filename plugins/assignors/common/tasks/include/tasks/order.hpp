// In which order Kafka's sticky assignor meets members and processes: that of the hash maps it
// keeps them in. It tells equal loads apart, so the outcome is Kafka's. Where two ids share a slot
// in all of these maps Kafka goes by age; the greater id stands in for the younger here. One run of
// an assignor owns it; any thread.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace muster::tasks {

struct Order {
  std::vector<std::uint32_t> members;
  std::vector<std::uint32_t> processes;
  // Members by process index, those of each in the order in which the process has them.
  std::vector<std::uint32_t> seats;
};

struct Ids {
  std::vector<std::string_view> members;      // ascending
  std::vector<std::string_view> processes;    // each has a member
  std::span<const std::uint32_t> process_of;  // by member
};

Order kafka_order(const Ids& ids);

}  // namespace muster::tasks
