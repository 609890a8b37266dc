// Finds the error codes of a response without decoding it. A response's schema is reduced once to
// the steps that lead from one error code to the next, so a heartbeat takes two steps.
#pragma once

#include <muster/abi/types.h>
#include <muster/protocol/layout.hpp>

#include <cstdint>
#include <span>
#include <vector>

namespace muster::host {

// Immutable, so any thread may use it.
class ErrorScan {
 public:
  // `version` must be one of the layout's.
  ErrorScan(const protocol::StructLayout& response, std::int16_t version);

  // Appends to `codes` each non-zero value of an untagged field whose name ends in ErrorCode, at
  // any depth. A value that repeats the last one in `codes` is left out. The body is the
  // concatenation of `parts`. A part without data lies in a file, and can only be skipped, as
  // records are. The scan ends where the body is malformed.
  void find(std::span<const muster_bytes> parts, std::vector<std::int16_t>& codes) const;

 private:
  struct Step {
    enum class Kind : std::uint8_t { skip, error_code, string, sized, array, optional, tags };

    Kind kind = Kind::skip;
    bool compact = false;
    // For `skip`, bytes. For `sized`, bytes per counted element. For `array` and `optional`, the
    // number of following steps that describe one element.
    std::uint32_t size = 0;
  };
  using Steps = std::vector<Step>;
  class Cursor;

  static Steps steps_of(const protocol::StructLayout& layout, std::int16_t version);
  static Steps steps_of(const protocol::FieldLayout& field, std::int16_t version);
  static std::size_t extent(const Step& step);
  static void run(std::span<const Step> steps, Cursor& in, std::vector<std::int16_t>& codes);

  Steps steps_;
};

}  // namespace muster::host
