// Bodies of OffsetCommit version 1: whatever is converted is a whole request in version 2.
#include "dispatch/old_commit.hpp"

#include <muster/protocol/messages/offset_commit_request.hpp>

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace protocol = muster::protocol;
  const auto converted = muster::host::commit_in_version_2({data, size});
  if (!converted) return 0;
  const auto request = protocol::decode<protocol::OffsetCommitRequest>(*converted, 2);
  if (!request || request->retention_time_ms != -1 || encode_message(*request, 2) != *converted) {
    std::abort();
  }
  return 0;
}
