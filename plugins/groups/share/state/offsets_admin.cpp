// What AlterShareGroupOffsets and DeleteShareGroupOffsets have in common. Pure, any thread.
#include "state/offsets_admin.hpp"

#include <common/parse.hpp>
#include <muster/protocol/codec.hpp>

#include "state/alter_offsets.hpp"
#include "state/delete_offsets.hpp"
#include "state/error_text.hpp"

namespace muster::share {
namespace {

using protocol::Error;

bool alters(std::int16_t api_key) { return api_key == AlterOffsetsRequest::api_key; }

std::string_view group_of(const sdk::Request& request) {
  return alters(request.api_key()) ? groups::parse<AlterOffsetsRequest>(request).group_id
                                   : groups::parse<DeleteOffsetsRequest>(request).group_id;
}

template <class Response>
protocol::Buffer refused(std::int16_t version, Error error) {
  Response response;
  set_error(response, error);
  return encode_message(response, version);
}

}  // namespace

bool is_offsets_admin(std::int16_t api_key) {
  return alters(api_key) || api_key == DeleteOffsetsRequest::api_key;
}

void route_offsets_admin(const sdk::Request& request, sdk::RouteSink& out) {
  out.key(group_of(request));
}

Error check_offsets_admin(const sdk::Request& request, const sdk::Host& host, bool enabled) {
  if (!enabled) return Error::unsupported_version;
  const std::string_view group = group_of(request);
  const auto operation = alters(request.api_key()) ? sdk::Operation::read : sdk::Operation::remove;
  const sdk::Principal who{request.principal(), request.client_host()};
  if (!host.allowed(who, operation, sdk::Resource::group, group)) {
    return Error::group_authorization_failed;
  }
  return group.empty() ? Error::invalid_group_id : Error::none;
}

Error check_group(std::int16_t api_key, const KnownGroup& group) {
  if (group.is_foreign) return Error::group_id_not_found;
  if (!group.exists && !alters(api_key)) return Error::group_id_not_found;
  return group.is_empty ? Error::none : Error::non_empty_group;
}

protocol::Buffer refuse_offsets_admin(const sdk::Request& request, Error error) {
  return alters(request.api_key()) ? refused<AlterOffsetsResponse>(request.version(), error)
                                   : refused<DeleteOffsetsResponse>(request.version(), error);
}

}  // namespace muster::share
