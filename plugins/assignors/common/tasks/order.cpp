// Java's hash maps, as far as their order goes. Any thread.
#include <tasks/order.hpp>

#include <muster/protocol/java_string.hpp>

#include <algorithm>
#include <bit>
#include <tuple>

namespace muster::tasks {
namespace {

std::uint32_t spread_hash(std::string_view id) {
  const auto hash = static_cast<std::uint32_t>(protocol::java_hash(id));
  return hash ^ (hash >> 16);
}

// Of a map that started empty and was filled key by key.
std::uint32_t capacity_for(std::size_t keys) {
  std::uint32_t capacity = 16;
  while (keys > capacity / 4 * 3) capacity *= 2;
  return capacity;
}

struct Place {
  std::uint64_t slot;
  std::uint64_t within;  // the slot
  std::uint32_t who;

  auto operator<=>(const Place&) const = default;
};

std::vector<std::uint32_t> sorted(std::vector<Place> places) {
  std::ranges::sort(places);
  std::vector<std::uint32_t> order;
  for (const Place& place : places) order.push_back(place.who);
  return order;
}

// The group's own table is copied into the map that the assignor gets, which keeps its order
// within a slot.
std::vector<std::uint32_t> order_members(const Ids& ids, const std::vector<std::uint32_t>& hashes) {
  const auto count = static_cast<std::uint32_t>(ids.members.size());
  const std::uint32_t mask = capacity_for(count) - 1;
  std::vector<Place> places;
  for (std::uint32_t m = count; m-- > 0;) {
    const std::uint64_t before = protocol::timeline_slot(ids.members[m], count);
    places.push_back({hashes[m] & mask, before << 32 | (count - m), m});
  }
  return sorted(std::move(places));
}

// Made for as many processes as there are members, and asked for each member's in turn: it grows
// when it is asked while it is too full. The newest comes first in a slot.
std::vector<std::uint32_t> order_processes(const Ids& ids,
                                           const std::vector<std::uint32_t>& members) {
  auto capacity = std::bit_ceil(static_cast<std::uint32_t>(members.size()));
  std::vector<char> is_known(ids.processes.size());
  std::vector<std::uint32_t> known;  // oldest first
  for (const std::uint32_t member : members) {
    if (known.size() > std::uint64_t{capacity} * 3 / 4) capacity *= 2;
    const std::uint32_t process = ids.process_of[member];
    if (is_known[process] == 0) known.push_back(process);
    is_known[process] = 1;
  }
  std::vector<Place> places;
  for (std::size_t age = 0; age < known.size(); ++age) {
    const std::uint32_t slot = spread_hash(ids.processes[known[age]]) & (capacity - 1);
    places.push_back({slot, known.size() - age, known[age]});
  }
  return sorted(std::move(places));
}

}  // namespace

Order kafka_order(const Ids& ids) {
  std::vector<std::uint32_t> hashes;
  for (const std::string_view id : ids.members) hashes.push_back(spread_hash(id));
  Order order;
  order.members = order_members(ids, hashes);
  order.processes = order_processes(ids, order.members);
  std::vector<std::uint32_t> sizes(ids.processes.size());
  for (const std::uint32_t process : ids.process_of) ++sizes[process];
  std::vector<Place> seats;
  for (std::uint32_t rank = 0; rank < order.members.size(); ++rank) {
    const std::uint32_t member = order.members[rank];
    const std::uint32_t process = ids.process_of[member];
    const std::uint64_t slot = hashes[member] & (capacity_for(sizes[process]) - 1);
    seats.push_back({std::uint64_t{process} << 32 | slot, rank, member});
  }
  order.seats = sorted(std::move(seats));
  return order;
}

}  // namespace muster::tasks
