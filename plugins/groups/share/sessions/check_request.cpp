#include "sessions/check_request.hpp"

#include <algorithm>

namespace muster::share {
namespace {

using protocol::Error;

constexpr std::size_t longest_session_member_id = 36;
constexpr std::int16_t first_with_renew = 2;

// Java counts what UTF-16 needs.
std::size_t java_size(std::string_view text) {
  std::size_t size = 0;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if ((byte & 0xC0U) == 0x80U) continue;
    size += byte >= 0xF0U ? 2 : 1;
  }
  return size;
}

template <class Message>
Error check_caller(const Message& message, const sdk::Request& request, const sdk::Host& host,
                   const Settings& settings) {
  if (!settings.enabled()) return Error::unsupported_version;
  if (!message.group_id) return Error::invalid_request;
  const sdk::Principal who{request.principal(), request.client_host()};
  if (!host.allowed(who, sdk::Operation::read, sdk::Resource::group, *message.group_id)) {
    return Error::group_authorization_failed;
  }
  if (!message.member_id || message.member_id->empty() ||
      java_size(*message.member_id) > longest_session_member_id) {
    return Error::invalid_request;
  }
  return Error::none;
}

Error check_epoch(std::int32_t epoch, const Session* session) {
  if (session == nullptr) return Error::share_session_not_found;
  if (epoch == closing_epoch || epoch == session->epoch) return Error::none;
  return Error::invalid_share_session_epoch;
}

}  // namespace

Error check_request(const ShareFetchRequest& message, const sdk::Request& request,
                    const sdk::Host& host, const Settings& settings) {
  const Error error = check_caller(message, request, host, settings);
  if (error != Error::none) return error;
  // A request that renews locks does not wait for records: they could run out meanwhile.
  const bool renews = request.version() >= first_with_renew && message.is_renew_ack;
  const bool wants_records = message.max_bytes != 0 || message.min_bytes != 0 ||
                             message.max_records != 0 || message.max_wait_ms != 0;
  return renews && wants_records ? Error::invalid_request : Error::none;
}

Error check_request(const ShareAcknowledgeRequest& message, const sdk::Request& request,
                    const sdk::Host& host, const Settings& settings) {
  return check_caller(message, request, host, settings);
}

bool acknowledges(const ShareFetchRequest& message) {
  return std::ranges::any_of(message.topics, [](const auto& topic) {
    return std::ranges::any_of(topic.partitions, [](const auto& partition) {
      return !partition.acknowledgement_batches.empty();
    });
  });
}

Error check_session(const ShareFetchRequest& message, const Session* session) {
  if (message.share_session_epoch == opening_epoch) {
    return acknowledges(message) ? Error::invalid_request : Error::none;
  }
  return check_epoch(message.share_session_epoch, session);
}

Error check_session(const ShareAcknowledgeRequest& message, const Session* session) {
  if (message.share_session_epoch == opening_epoch) return Error::invalid_share_session_epoch;
  return check_epoch(message.share_session_epoch, session);
}

}  // namespace muster::share
