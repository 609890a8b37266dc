// The load of a task that reads several partitions.
#pragma once

#include <muster/abi/assignor.h>

#include <cstdint>

namespace muster::host {

// A sum with an unknown term is unknown, except that an empty partition needs no commit.
inline muster_load sum_of_loads(const muster_load& a, const muster_load& b) {
  const auto add = [](std::int64_t x, std::int64_t y) -> std::int64_t {
    return x < 0 || y < 0 || x > INT64_MAX - y ? -1 : x + y;
  };
  const auto committed = [](const muster_load& of) {
    return of.end_offset == 0 ? 0 : of.committed_offset;
  };
  return {add(committed(a), committed(b)), add(a.end_offset, b.end_offset),
          a.produce_rate < 0 || b.produce_rate < 0 ? -1 : a.produce_rate + b.produce_rate};
}

}  // namespace muster::host
