#include <common/classic_records.hpp>

#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/consumer_group_member_metadata_value.hpp>
#include <muster/protocol/records/group_metadata_key.hpp>
#include <muster/sdk/failure.hpp>

#include <algorithm>
#include <deque>
#include <set>
#include <utility>

namespace muster::groups {
namespace {

protocol::Buffer classic_key(std::string_view group_id) {
  return protocol::encode_key(protocol::GroupMetadataKey{group_id});
}

template <class Value>
Value decode_exported(const protocol::Buffer& bytes) {
  auto value = protocol::decode_value<Value>(bytes);
  if (!value) {
    throw sdk::Failure(MUSTER_CORRUPT, "the exported classic group has an unexpected format");
  }
  return std::move(*value);
}

protocol::Bytes metadata_for(const ClassicMemberMetadata& member, std::string_view protocol_name) {
  for (const auto& protocol : member.supported_protocols) {
    if (protocol.name == protocol_name) return protocol.metadata;
  }
  return {};
}

}  // namespace

ExportedGroup::ExportedGroup(std::string_view group_id, const sdk::GroupOwner& owner) {
  const protocol::Buffer group_key = classic_key(group_id);
  owner.export_group(group_id, [&](std::uint64_t, sdk::Bytes key, sdk::Bytes bytes) {
    const protocol::Buffer copy(bytes.begin(), bytes.end());
    if (std::ranges::equal(key, group_key)) {
      group_ = copy;
    } else if (key.size() > group_key.size()) {
      protocol::Reader in(protocol::Bytes(key).subspan(group_key.size()));
      members_.emplace(in.read_string(false), copy);
    }
  });
  value = decode_exported<protocol::GroupMetadataValue>(group_);
  for (const auto& member : value.members) {
    if (member.assignment.empty()) newcomers_.insert(member.member_id);
  }
}

ClassicMemberMetadata ExportedGroup::classic_of(std::string_view member_id) const {
  const auto found = members_.find(member_id);
  if (found == members_.end()) {
    throw sdk::Failure(MUSTER_CORRUPT, "the exported classic group lacks the metadata of a member");
  }
  const auto details = decode_exported<protocol::ConsumerGroupMemberMetadataValue>(found->second);
  const auto& classic = details.classic_member_metadata;
  if (!classic) {
    throw sdk::Failure(MUSTER_CORRUPT, "an exported classic member has no classic member metadata");
  }
  return ClassicMemberMetadata::of(classic->session_timeout_ms, classic->supported_protocols);
}

std::string_view ClassicGroup::selected_protocol() const {
  std::map<std::string_view, std::size_t> having;
  for (const StayingMember& member : members) {
    std::set<std::string_view> names;
    for (const auto& protocol : member.classic->supported_protocols) names.insert(protocol.name);
    for (const std::string_view name : names) ++having[name];
  }
  std::map<std::string_view, std::size_t> votes;
  for (const StayingMember& member : members) {
    for (const auto& protocol : member.classic->supported_protocols) {
      if (having[protocol.name] != members.size()) continue;
      ++votes[protocol.name];
      break;
    }
  }
  const auto winner = std::ranges::max_element(votes, {}, &decltype(votes)::value_type::second);
  return winner == votes.end() ? std::string_view() : winner->first;
}

RecordBatch::Entry classic_record(std::string_view group_id, const ClassicGroup& group,
                                  const EncodeAssignment& assignment_of) {
  constexpr std::int16_t written_version = 3;  // version 4 is only read
  constexpr std::int64_t not_stable = -1;
  const std::string_view selected = group.selected_protocol();
  protocol::GroupMetadataValue value;
  value.protocol_type = consumer_protocol_type;
  value.generation = group.generation;
  value.protocol = value.leader = std::nullopt;
  if (!group.members.empty()) {
    value.protocol = selected;
    value.leader = group.members.front().id;
  }
  value.current_state_timestamp = group.stable_since_ms.value_or(not_stable);
  std::deque<protocol::Buffer> assignments;  // a deque: they stay where they are
  for (const StayingMember& staying : group.members) {
    auto& member = value.members.emplace_back();
    member.member_id = staying.id;
    member.group_instance_id = staying.instance_id;
    member.client_id = staying.client_id;
    member.client_host = staying.client_host;
    member.rebalance_timeout = staying.rebalance_timeout_ms;
    member.session_timeout = staying.classic->session_timeout_ms;
    member.subscription = metadata_for(*staying.classic, selected);
    member.assignment =
        assignments.emplace_back(assignment_of(value.members.size() - 1, member.subscription));
  }
  return {classic_key(group_id), protocol::encode_value(value, written_version)};
}

RecordBatch::Entry classic_tombstone(std::string_view group_id) {
  return {classic_key(group_id), std::nullopt};
}

}  // namespace muster::groups
