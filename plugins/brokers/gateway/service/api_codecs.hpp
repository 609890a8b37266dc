// What the gateway reads in the host's requests and their responses: the group that a request is
// for, and the same message in an older version for an older upstream.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/types.hpp>

namespace muster::gateway {

// An error in a response. The topic that it is about, if any, has a name or an id.
struct ReportedError {
  protocol::Error error{};
  std::string_view topic{};
  protocol::Uuid topic_id{};

  friend bool operator==(const ReportedError&, const ReportedError&) = default;
};

struct ApiCodec {
  // Appends `body`, which has version `from`, in version `to`. Returns false if it is malformed.
  using Recode = bool (*)(protocol::Bytes body, std::int16_t from, std::int16_t to,
                          protocol::Buffer& out);

  std::int16_t api_key = 0;
  // A request with a version in this range means the same in each older version of the range.
  std::int16_t oldest = 0;
  std::int16_t newest = 0;
  Recode request = nullptr;
  Recode response = nullptr;
  // Null unless the API goes to a group's coordinator. It returns nothing
  // for a request that is malformed or does not name exactly one group.
  std::optional<std::string> (*group)(protocol::Bytes request, std::int16_t version) = nullptr;
  // Set for the APIs that need a right on a group or a topic. The errors point into the response.
  std::vector<ReportedError> (*errors)(protocol::Bytes response, std::int16_t version) = nullptr;
  // If not null, the response that stands for that of an upstream without the API.
  protocol::Buffer (*unsupported)(std::string_view group, std::int16_t version) = nullptr;
};

// Null for an API that is passed on as it is, to any broker.
[[nodiscard]] const ApiCodec* find_codec(std::int16_t api_key);

}  // namespace muster::gateway
