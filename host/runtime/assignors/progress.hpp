// The meter's figures as assignors get them. See docs/decisions/running-assignors.md.
#pragma once

#include <muster/abi/assignor.h>

#include <cstdint>

#include "runtime/meter/partition_meter.hpp"

namespace muster::host {

inline constexpr muster_progress unknown_progress{-1, 0, -1, 0, 0};

// MUSTER_ASSIGNOR_WANTS_PROGRESS has two bits, of which one is that of the loads.
constexpr bool wants_progress(std::uint32_t flags) {
  return (flags & MUSTER_ASSIGNOR_WANTS_PROGRESS & ~MUSTER_ASSIGNOR_WANTS_LOADS) != 0;
}

// As of the last offsets that were known.
muster_progress progress_of(const PartitionMeter& meter);

// The progress of a task that reads both partitions. What is unknown for one is left out.
muster_progress joined_progress(const muster_progress& a, const muster_progress& b);

}  // namespace muster::host
