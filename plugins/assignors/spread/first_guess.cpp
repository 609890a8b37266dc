// Each host gets its part of every topic, rounded down. It fills up with one more partition from
// each of the topics that have the most left over, which is Ryser's construction of a 0-1 matrix
// with given sums. The members of a host take turns.
#include "first_guess.hpp"

#include <muster/sdk/partition_assignor.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "bounds.hpp"
#include "grouping.hpp"

namespace muster::spread {
namespace {

struct Portion {
  std::uint32_t topic = 0;
  std::uint32_t count = 0;
};

void sort_largest_first(std::vector<Portion>& portions) {
  std::ranges::sort(portions, {}, [](Portion one) { return std::pair(~one.count, one.topic); });
}

// Visits the topics of which the host's part, rounded down, is not 0.
void each_whole_part(std::span<const Portion> by_size, std::uint64_t on_host, std::uint64_t members,
                     const auto& visit) {
  for (const auto [topic, size] : by_size) {
    if (size * on_host < members) break;
    visit(topic, static_cast<std::uint32_t>(size * on_host / members));
  }
}

// Takes one from each of up to `count` of the largest portions, and keeps them sorted.
void take_from_largest(std::vector<Portion>& left, std::size_t count,
                       std::vector<std::uint32_t>& topics) {
  while (!left.empty() && left.back().count == 0) left.pop_back();
  count = std::min(count, left.size());
  if (count == 0) return;
  const auto tied =
      std::ranges::equal_range(left, left[count - 1].count, std::greater(), &Portion::count);
  const std::span larger(left.begin(), tied.begin());
  for (const std::span<Portion> taken : {larger, std::span(tied).last(count - larger.size())}) {
    for (Portion& portion : taken) {
      --portion.count;
      topics.push_back(portion.topic);
    }
  }
}

}  // namespace

std::vector<std::uint32_t> first_guess(const sdk::PartitionView& view, const Grouping& hosts,
                                       const Bounds& bounds) {
  const auto first = view.topic_first();
  std::vector<Portion> left(view.topic_count());
  for (std::uint32_t t = 0; t < left.size(); ++t) left[t] = {t, first[t + 1] - first[t]};
  std::vector<Portion> by_size = left;
  sort_largest_first(by_size);
  std::vector<std::int64_t> room(bounds.example_loads.begin(), bounds.example_loads.end());
  for (std::uint32_t host = 0; host < hosts.count(); ++host) {
    each_whole_part(by_size, hosts.size(host), view.member_count(),
                    [&](std::uint32_t topic, std::uint32_t part) {
                      left[topic].count -= part;
                      room[host] -= part;
                    });
  }
  sort_largest_first(left);

  std::vector<std::uint32_t> owners(view.partition_count(), none);
  std::vector<std::uint32_t> next(first.begin(), first.end());
  std::vector<std::uint32_t> rounded_up;
  std::vector<std::uint32_t> extra(view.topic_count());
  for (std::uint32_t host = 0; host < hosts.count(); ++host) {
    const auto members = hosts.members(host);
    std::size_t turn = 0;
    const auto deal = [&](std::uint32_t topic, std::uint32_t part) {
      for (part += std::exchange(extra[topic], 0); part > 0; --part) {
        owners[next[topic]++] = members[turn];
        if (++turn == members.size()) turn = 0;
      }
    };
    rounded_up.clear();
    take_from_largest(left, std::max<std::int64_t>(room[host], 0), rounded_up);
    for (const std::uint32_t topic : rounded_up) extra[topic] = 1;
    each_whole_part(by_size, members.size(), view.member_count(), deal);
    for (const std::uint32_t topic : rounded_up) deal(topic, 0);
  }
  return owners;
}

}  // namespace muster::spread
