// The names of a partition's files, and which of the files are its segments.
//
// Appends write `BASE.log`, where BASE is the position of its first byte among all bytes that were
// ever appended. A replacement writes `BASE_GENERATION_ENDPOSITION_STARTOFFSET_ENDOFFSET.pending`
// and commits by renaming it to `.log`. From then on it supersedes every segment of a lower
// generation between its two positions.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "log/log.hpp"

namespace muster::embedded {

// Far beyond any real offset or position, and safe to add to.
inline constexpr std::int64_t plausible_below = std::int64_t{1} << 62;

struct SegmentName {
  std::int64_t base = 0;
  // The rest is zero unless a replacement wrote the segment.
  std::int64_t generation = 0;
  std::int64_t end_position = 0;  // the base of the next segment
  LogOffsets offsets{};

  bool cleaned() const { return generation > 0; }
  friend bool operator==(const SegmentName&, const SegmentName&) = default;
};

std::string segment_path(const std::string& folder, const SegmentName& name, const char* extension);
// A producer snapshot is named by the position alone, so it stays valid across replacements.
std::string segment_path(const std::string& folder, std::int64_t base, const char* extension);
// Returns nothing unless segment_path() gives a file name with this stem.
std::optional<SegmentName> parse_segment_name(std::string_view stem);

struct SegmentListing {
  std::vector<SegmentName> segments;    // with a log or an index, ascending
  std::vector<std::string> leftovers;   // the files that an interrupted replacement left
  std::vector<std::int64_t> snapshots;  // the positions that have a producer snapshot
};

// Throws on I/O errors.
SegmentListing list_segments(const std::string& folder);

}  // namespace muster::embedded
