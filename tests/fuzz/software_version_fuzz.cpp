// The version in franz-go's ApiVersions request: only one that starts like that of a safe release
// gets the short heartbeat interval.
#include "net/client_profile.hpp"
#include "runtime/bytes.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>

#include <cstdlib>
#include <sstream>
#include <string>
#include <tuple>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace host = muster::host;
  namespace protocol = muster::protocol;
  const std::string text(data, data + size);
  protocol::ApiVersionsRequest message;
  message.client_software_name = "kgo";
  message.client_software_version = text;
  const protocol::Buffer body = encode_message(message, 3);
  host::ClientProfile client = host::unnamed_client;
  muster_request request{};
  request.api_key = protocol::api::api_versions;
  request.version = 3;
  request.body = host::to_abi(host::Bytes(body));
  client.on_request(request);
  if (!client.bears_short_interval) return 0;
  std::istringstream in(text);
  const auto number_after = [&](char separator) {
    unsigned number = 0;
    if (in.get() != separator || !(in >> number)) std::abort();
    return number;
  };
  if (std::tuple{number_after('v'), number_after('.'), number_after('.')} < std::tuple{1U, 20U, 7U})
    std::abort();
  return 0;
}
