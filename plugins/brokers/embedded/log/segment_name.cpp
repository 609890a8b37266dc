#include "log/segment_name.hpp"

#include <algorithm>
#include <charconv>
#include <tuple>

#include <database/files.hpp>
#include <muster/sdk/text.hpp>

namespace muster::embedded {
namespace {

std::string stem_of(const SegmentName& name) {
  constexpr std::size_t base_digits = 20;
  std::string stem = std::to_string(name.base);
  stem.insert(0, base_digits - stem.size(), '0');
  if (!name.cleaned()) return stem;
  return sdk::text(stem, "_", name.generation, "_", name.end_position, "_", name.offsets.start, "_",
                   name.offsets.end);
}

bool spans(const SegmentName& outer, const SegmentName& inner) {
  return outer.base <= inner.base && inner.base < outer.end_position;
}

}  // namespace

std::string segment_path(const std::string& folder, const SegmentName& name,
                         const char* extension) {
  return folder + '/' + stem_of(name) + extension;
}

std::string segment_path(const std::string& folder, std::int64_t base, const char* extension) {
  return segment_path(folder, SegmentName{base}, extension);
}

std::optional<SegmentName> parse_segment_name(std::string_view stem) {
  SegmentName name;
  const char* at = stem.data();
  const char* const end = at + stem.size();
  for (std::int64_t* number :
       {&name.base, &name.generation, &name.end_position, &name.offsets.start, &name.offsets.end}) {
    at = std::from_chars(at, end, *number).ptr;
    if (*number < 0 || *number >= plausible_below) return std::nullopt;
    if (at != end) ++at;
  }
  if (name.cleaned() && (name.end_position <= name.base || name.offsets.end <= name.offsets.start))
    return std::nullopt;
  return stem_of(name) == stem ? std::optional(name) : std::nullopt;
}

SegmentListing list_segments(const std::string& folder) {
  SegmentListing listing;
  std::vector<SegmentName> logs, indexes, pending;
  for (const auto& path : database::list(folder)) {
    const auto name = parse_segment_name(path.stem().string());
    if (!name) continue;
    const auto extension = path.extension();
    if (extension == ".log") logs.push_back(*name);
    if (extension == ".index") indexes.push_back(*name);
    if (extension == ".producers" && !name->cleaned()) listing.snapshots.push_back(name->base);
    if (extension != ".pending") continue;
    pending.push_back(*name);
    listing.leftovers.push_back(path);
  }
  const auto order = [](const SegmentName& name) {
    return std::tuple(name.base, -name.generation, name.end_position);
  };
  std::ranges::sort(logs, {}, order);
  std::vector<SegmentName> all = logs;
  for (const SegmentName& name : indexes) {
    if (std::ranges::binary_search(logs, order(name), {}, order)) continue;
    // An index alone means a lost log, unless its replacement was never committed.
    const auto replaces = [&](const SegmentName& other) { return spans(name, other); };
    if (std::ranges::count(pending, name) > 0 || std::ranges::any_of(logs, replaces)) {
      listing.leftovers.insert(listing.leftovers.begin(), segment_path(folder, name, ".index"));
    } else {
      all.push_back(name);
    }
  }
  std::ranges::sort(all, {}, order);
  for (const SegmentName& name : all) {
    if (listing.segments.empty() || !spans(listing.segments.back(), name)) {
      listing.segments.push_back(name);
      continue;
    }
    for (const char* extension : {".log", ".index"})
      listing.leftovers.push_back(segment_path(folder, name, extension));
  }
  return listing;
}

}  // namespace muster::embedded
