// What an operator's skip of a record, or its undo, makes of a stored share partition. Every other
// record keeps its state and its delivery count. Pure, any thread.
#pragma once

#include <cstdint>
#include <expected>
#include <string>

#include "state/stored_state.hpp"

namespace muster::share {

// `state` has a start offset, and `offset` is from 0 to INT64_MAX - 1. An error says why the record
// stays as it is.
using ChangedState = std::expected<StoredState, std::string>;

// The offsets from `from` up to the record hold nothing to deliver.
[[nodiscard]] ChangedState archive_record(StoredState state, std::int64_t from,
                                          std::int64_t offset);
// Makes the record available, as one that was never delivered.
[[nodiscard]] ChangedState restore_record(StoredState state, std::int64_t offset);

}  // namespace muster::share
