// What was given to whom, told by member as the border has it: what member m was given lies from
// first[m] to first[m + 1]. Built by a worker, read in the shard's turn.
#pragma once

#include <cstdint>
#include <vector>

namespace muster::host {

struct MemberLists {
  std::vector<std::uint32_t> first;
  std::vector<std::uint32_t> given;

  MemberLists() = default;
  // Each Gift has a member; `what` is what it was given. Each member's list is in the gifts' order.
  template <class Gift>
  MemberLists(std::uint32_t members, const std::vector<Gift>& gifts, std::uint32_t Gift::* what)
      : first(std::size_t{members} + 1), given(gifts.size()) {
    for (const Gift& gift : gifts) ++first[gift.member + 1];
    for (std::uint32_t m = 0; m < members; ++m) first[m + 1] += first[m];
    std::vector<std::uint32_t> next(first.begin(), first.end() - 1);
    for (const Gift& gift : gifts) given[next[gift.member]++] = gift.*what;
  }
};

}  // namespace muster::host
