// Dead letters as Kafka writes them: one record for each that was given up, with headers that say
// where it was and why, and its key and value where the group wants copies. Pure, any thread.
#pragma once

#include <muster/protocol/types.hpp>

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "dead_letters/source_records.hpp"
#include "partition/outcome.hpp"

namespace muster::share {

// Where the records were.
struct LetterOrigin {
  std::string_view group;
  std::string topic;
  std::int32_t partition = 0;
};

struct LetterLimits {
  std::int64_t max_batch_bytes = 0;
  std::int64_t now_ms = 0;
};

struct LetterBatch {
  protocol::Buffer bytes;
  std::int64_t records = 0;  // the first so many of the letters
  std::int64_t failed_copies = 0;
  std::string first_failure;  // with its offset
};

// As many as the topic takes in a batch: the first in any case. copies: NULL: none are wanted; else
// no letter lies behind what they know of.
LetterBatch write_letters(const LetterOrigin& from, std::span<const DeadLetters> letters,
                          const SourceRecords* copies, const LetterLimits& limits);

}  // namespace muster::share
