// The "no" of each API, in the place that its version has for it. [pure]
#include <muster/protocol/coordinator_errors.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>

#include "checks.hpp"
#include "offset_apis.hpp"

namespace muster::offsets {

namespace {

using protocol::Error;

// Consumers before 3.9 know neither of the two in an OffsetFetch answer and give up; on this one
// they look for the coordinator again. Kafka does the same with a write that failed.
std::int16_t for_fetch(const OffsetApis& apis, std::int16_t error) {
  const bool unknown_to_old_consumers =
      error == code(Error::coordinator_not_available) || error == code(Error::request_timed_out);
  // librdkafka does not ask again after NOT_COORDINATOR, and then never reads these partitions.
  if (apis.is_on_every_node &&
      (unknown_to_old_consumers || error == code(Error::not_coordinator))) {
    return code(Error::coordinator_load_in_progress);
  }
  return unknown_to_old_consumers ? code(Error::not_coordinator) : error;
}

void refuse_fetch(const OffsetApis& apis, const sdk::Request& request, std::int16_t error,
                  sdk::BytesSink& out) {
  auto message = decode_body<protocol::OffsetFetchRequest>(request);
  std::vector<FetchedGroup> answers;
  const std::vector<FetchGroup> groups = groups_of(message, request.version());
  for (const FetchGroup& group : groups) {
    const std::int16_t its = apis.checked(request, error, sdk::Operation::describe, group.group_id);
    answers.push_back(fetch_error(group, for_fetch(apis, its), request.version()));
  }
  out.write(encode_message(fetched(std::move(answers), request.version()), request.version()));
}

void refuse_describe(const OffsetApis& apis, const sdk::Request& request, std::int16_t error,
                     sdk::BytesSink& out) {
  const auto message = decode_body<protocol::DescribeGroupsRequest>(request);
  protocol::DescribeGroupsResponse answer;
  for (const std::string_view id : message.groups) {
    answer.groups.push_back(
        describe_error(id, apis.checked(request, error, sdk::Operation::describe, id)));
  }
  out.write(encode_message(answer, request.version()));
}

void refuse_delete(const OffsetApis& apis, const sdk::Request& request, std::int16_t error,
                   sdk::BytesSink& out) {
  const auto message = decode_body<protocol::DeleteGroupsRequest>(request);
  protocol::DeleteGroupsResponse answer;
  for (const std::string_view id : distinct(message.groups_names)) {
    answer.results.push_back(
        delete_result(id, apis.checked(request, error, sdk::Operation::remove, id)));
  }
  out.write(encode_message(answer, request.version()));
}

template <class Message, class Response>
void refuse_whole(const sdk::Request& request, std::int16_t error, sdk::BytesSink& out) {
  decode_body<Message>(request);
  Response answer;
  answer.error_code = error;
  out.write(encode_message(answer, request.version()));
}

}  // namespace

std::int16_t OffsetApis::checked(const sdk::Request& request, std::int16_t kafka_error,
                                 sdk::Operation operation, std::string_view resource,
                                 sdk::Resource type) const {
  if (!protocol::comes_after_checks(static_cast<Error>(kafka_error)) ||
      host.allowed({request.principal(), request.client_host()}, operation, type, resource)) {
    return kafka_error;
  }
  return code(type == sdk::Resource::group ? Error::group_authorization_failed
                                           : Error::transactional_id_authorization_failed);
}

void OffsetApis::refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view,
                        sdk::BytesSink& out) const {
  using namespace protocol;
  switch (request.api_key()) {
    case OffsetCommitRequest::api_key: {
      const auto message = decode_body<OffsetCommitRequest>(request);
      const std::int16_t error =
          checked(request, kafka_error, sdk::Operation::read, message.group_id);
      return out.write(encode_message(commit_error(message, error), request.version()));
    }
    case TxnOffsetCommitRequest::api_key: {
      const auto message = decode_body<TxnOffsetCommitRequest>(request);
      std::int16_t error = checked(request, kafka_error, sdk::Operation::write,
                                   message.transactional_id, sdk::Resource::transactional_id);
      error = checked(request, error, sdk::Operation::read, message.group_id);
      return out.write(encode_commit_response(commit_error(plain_commit(message), error),
                                              request.api_key(), request.version()));
    }
    case OffsetFetchRequest::api_key: return refuse_fetch(*this, request, kafka_error, out);
    case DescribeGroupsRequest::api_key: return refuse_describe(*this, request, kafka_error, out);
    case DeleteGroupsRequest::api_key: return refuse_delete(*this, request, kafka_error, out);
    case ListGroupsRequest::api_key:
      return refuse_whole<ListGroupsRequest, ListGroupsResponse>(request, kafka_error, out);
    case OffsetDeleteRequest::api_key: {
      const std::string_view group = decode_body<OffsetDeleteRequest>(request).group_id;
      return refuse_whole<OffsetDeleteRequest, OffsetDeleteResponse>(
          request, checked(request, kafka_error, sdk::Operation::remove, group), out);
    }
    default:
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "this protocol does not handle this API key");
  }
}

}  // namespace muster::offsets
