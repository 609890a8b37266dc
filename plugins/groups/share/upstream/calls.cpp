#include "upstream/calls.hpp"

#include <common/parse.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_request.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_response.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/delete_share_group_offsets_request.hpp>
#include <muster/protocol/messages/delete_share_group_offsets_response.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_delete_request.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <upstream/share_offsets.hpp>

#include <algorithm>
#include <string>
#include <utility>

namespace muster::share {
namespace copy_calls {
namespace {

using protocol::Error;

// Every supported upstream has these versions, if it has the API.
constexpr std::int16_t version_of(std::int16_t api_key) {
  switch (api_key) {
    case protocol::OffsetCommitRequest::api_key:
    case protocol::OffsetFetchRequest::api_key: return 8;
    case protocol::DeleteGroupsRequest::api_key: return 2;
    case protocol::ShareGroupDescribeRequest::api_key: return 1;
    default: return 0;
  }
}

template <class Request>
Request with_partitions(std::string_view group, const StartOffsets& offsets,
                        const sdk::Metadata& metadata) {
  Request request;
  request.group_id = group;
  const protocol::Uuid* last = nullptr;
  for (const auto& [at, offset] : offsets) {
    if (last == nullptr || *last != at.topic_id) {
      request.topics.push_back({metadata.by_id(sdk::Uuid{at.topic_id.bytes}).value().name()});
    }
    last = &at.topic_id;
    if constexpr (requires { request.topics.back().partitions; }) {
      auto& partition = request.topics.back().partitions.emplace_back();
      partition.partition_index = at.partition;
      if constexpr (requires { partition.start_offset; }) partition.start_offset = offset;
      if constexpr (requires { partition.committed_offset; }) partition.committed_offset = offset;
    }
  }
  return request;
}

// These responses have errors and offsets at various levels, under similar names.
class ReplyReader {
 public:
  ReplyReader(const CopyCall& call, const sdk::Reply& reply, const sdk::Metadata& metadata)
      : call_(call), reply_(reply), metadata_(metadata) {}

  template <class Response>
  CopyReply read() {
    const protocol::Buffer body = groups::joined_body(reply_);
    const auto response = protocol::decode<Response>(body, version_of(Response::api_key));
    if (reply_.kafka_error() != 0 || !response) {
      out_.error =
          reply_.kafka_error() != 0 ? Error{reply_.kafka_error()} : Error::network_exception;
    } else if constexpr (requires { response->groups; }) {
      read_only(response->groups);
    } else if constexpr (requires { response->results; }) {
      read_only(response->results);
    } else {
      read_group(*response);
    }
    return std::move(out_);
  }

 private:
  void read_only(const auto& groups) {
    if (groups.size() == 1) return read_group(groups.front());
    out_.error = Error::network_exception;
  }
  void read_group(const auto& group) {
    if constexpr (requires { group.error_code; }) out_.error = Error{group.error_code};
    if constexpr (requires { group.members; }) out_.has_members = !group.members.empty();
    if constexpr (requires { group.topics; }) {
      for (const auto& topic : group.topics) read_topic(topic);
    } else if constexpr (requires { group.responses; }) {
      for (const auto& topic : group.responses) read_topic(topic);
    }
  }
  void read_topic(const auto& topic) {
    const auto known = metadata_.by_name([&] {
      if constexpr (requires { topic.topic_name; }) {
        return topic.topic_name;
      } else {
        return topic.name;
      }
    }());
    if (!known) return;
    const protocol::Uuid id{known->id().bytes};
    if constexpr (requires { topic.partitions; }) {
      for (const auto& partition : topic.partitions) {
        if (partition.partition_index >= 0)
          read_partition({id, partition.partition_index}, partition);
      }
    } else if (topic.error_code != 0) {
      for (const auto& [at, offset] : entries_of_topic(call_.offsets, id)) {
        out_.failed[at] = Error{topic.error_code};
      }
    }
  }
  void read_partition(const TopicPartition& at, const auto& partition) {
    if (partition.error_code != 0) {
      out_.failed[at] = Error{partition.error_code};
    } else if constexpr (requires { partition.start_offset; }) {
      out_.offsets[at] = std::max<std::int64_t>(partition.start_offset, -1);
    } else if constexpr (requires { partition.committed_offset; }) {
      out_.offsets[at] = std::max<std::int64_t>(partition.committed_offset, -1);
    }
  }

  const CopyCall& call_;
  const sdk::Reply& reply_;
  const sdk::Metadata& metadata_;
  CopyReply out_;
};

}  // namespace
}  // namespace copy_calls

void send_copy_call(std::string_view group, const CopyCall& call, std::uint64_t token,
                    const sdk::Metadata& metadata, sdk::Decision& decision) {
  using copy_calls::with_partitions;
  const bool is_share = !call.is_for_substitute;
  const std::string id = is_share ? std::string(group) : upstream::substitute_group(group);
  const auto send = [&]<class Request>(const Request& request) {
    constexpr std::int16_t version = copy_calls::version_of(Request::api_key);
    decision.call_broker(
        {token, true, Request::api_key, version, encode_message(request, version)});
  };
  switch (call.step) {
    case CopyStep::read: {
      if (is_share) return send(protocol::DescribeShareGroupOffsetsRequest{{{id, std::nullopt}}});
      protocol::OffsetFetchRequest request;
      request.groups.push_back({.group_id = id, .topics = std::nullopt});
      return send(request);
    }
    case CopyStep::write:
      return is_share
                 ? send(with_partitions<protocol::AlterShareGroupOffsetsRequest>(id, call.offsets,
                                                                                 metadata))
                 : send(with_partitions<protocol::OffsetCommitRequest>(id, call.offsets, metadata));
    case CopyStep::delete_offsets:
      return is_share
                 ? send(with_partitions<protocol::DeleteShareGroupOffsetsRequest>(id, call.offsets,
                                                                                  metadata))
                 : send(with_partitions<protocol::OffsetDeleteRequest>(id, call.offsets, metadata));
    case CopyStep::find_group: return send(protocol::ShareGroupDescribeRequest{{id}});
    case CopyStep::delete_group: return send(protocol::DeleteGroupsRequest{{id}});
  }
}

CopyReply read_copy_reply(const CopyCall& call, const sdk::Reply& reply,
                          const sdk::Metadata& metadata) {
  copy_calls::ReplyReader reader(call, reply, metadata);
  const bool is_share = !call.is_for_substitute;
  switch (call.step) {
    case CopyStep::read:
      return is_share ? reader.read<protocol::DescribeShareGroupOffsetsResponse>()
                      : reader.read<protocol::OffsetFetchResponse>();
    case CopyStep::write:
      return is_share ? reader.read<protocol::AlterShareGroupOffsetsResponse>()
                      : reader.read<protocol::OffsetCommitResponse>();
    case CopyStep::delete_offsets:
      return is_share ? reader.read<protocol::DeleteShareGroupOffsetsResponse>()
                      : reader.read<protocol::OffsetDeleteResponse>();
    case CopyStep::find_group: return reader.read<protocol::ShareGroupDescribeResponse>();
    case CopyStep::delete_group: break;
  }
  return reader.read<protocol::DeleteGroupsResponse>();
}

}  // namespace muster::share
