// Responses of an upstream or a plugin: the scan for error codes ends, stays within the body, and
// finds the same codes wherever the body is cut. The reader for the log of members stays within its
// limit.
#include "net/error_scan.hpp"
#include "runtime/member_fields.hpp"

#include <muster/protocol/apis.hpp>

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < 3) return 0;
  const auto apis = muster::protocol::all_apis();
  const auto& layout = *muster::protocol::response_layout(apis[data[0] % apis.size()].key);
  const int version =
      layout.versions.first + data[1] % (layout.versions.last - layout.versions.first + 1);
  const muster::host::ErrorScan scan(layout, static_cast<std::int16_t>(version));

  const muster_bytes body{data + 3, size - 3};
  // Copies, so that a sanitizer sees a read past either part.
  const std::vector<std::uint8_t> head(body.data, body.data + data[2] % (body.size + 1));
  const std::vector<std::uint8_t> tail(body.data + head.size(), body.data + body.size);
  const muster_bytes parts[] = {{head.data(), head.size()}, {tail.data(), tail.size()}};
  std::vector<std::int16_t> in_whole;
  std::vector<std::int16_t> in_parts;
  scan.find({&body, 1}, in_whole);
  scan.find(parts, in_parts);
  if (in_whole != in_parts) std::abort();

  static const muster::host::Metadata metadata;
  const auto topics = metadata.current();
  const auto key = apis[data[0] % apis.size()].key;
  for (const auto* const of : {&layout, muster::protocol::request_layout(key)}) {
    const auto fields = muster::host::read_member_fields(*of, static_cast<std::int16_t>(version),
                                                         {body.data, body.size}, *topics);
    if (fields.assignment.value_or("").size() >
        muster::host::MemberFields::max_assignment_bytes + 3)
      std::abort();
  }
  return 0;
}
