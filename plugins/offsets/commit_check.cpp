#include "commit_check.hpp"

#include <muster/sdk/restore.hpp>
#include <muster/sdk/sessions.hpp>

#include <algorithm>
#include <optional>

#include <muster/protocol/java_string.hpp>
#include <muster/protocol/steering.hpp>

namespace muster::offsets {

namespace {

using protocol::Error;

constexpr std::int16_t first_commit_with_topic_ids = 10;
constexpr std::int16_t first_commit_with_group_id_not_found = 9;
// Of TxnOffsetCommit. This version also adds GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH.
constexpr std::int16_t first_transactional_with_topic_ids = 6;

}  // namespace

CommitCheck::CommitCheck(const Caller& caller, const CommitRules& rules,
                         protocol::OffsetCommitRequest& message)
    : caller_(caller),
      rules_(rules),
      message_(message),
      authorized_(caller.may(sdk::Operation::read, sdk::Resource::group, message.group_id)) {
  if (!authorized_) return;
  for (RequestTopic& topic : message_.topics) sort_topic(topic);
  if (rules_.ask_group && !wanted_.empty()) ask_group();
  if (!is_transactional() || by_id()) return;
  for (Wanted& wanted : wanted_) {
    if (wanted.error == code(Error::group_id_not_found) ||
        wanted.error == code(Error::stale_member_epoch)) {
      wanted.error = code(Error::illegal_generation);
    }
  }
}

void CommitCheck::guard(UnfetchedResets& resets) {
  if (is_transactional()) return;
  for (Wanted& wanted : wanted_) {
    if (wanted.error == 0 &&
        resets.supersedes(message_, wanted.topic->name, wanted.partition->partition_index) &&
        !sdk::Sessions(caller_.host).commits_in_order()) {
      wanted.error = code(protocol::superseded_commit);
    }
  }
}

protocol::OffsetCommitResponse CommitCheck::response(std::int16_t accepted) && {
  if (!authorized_) return commit_error(message_, code(Error::group_authorization_failed));
  std::vector<ResponseTopic> results;
  const RequestTopic* current = nullptr;
  for (const Wanted& wanted : wanted_) {
    if (wanted.topic != current) {
      current = wanted.topic;
      results.push_back({current->name, current->topic_id, {}});
      results.back().partitions.reserve(current->partitions.size());
    }
    std::int16_t error = wanted.error == 0 ? accepted : wanted.error;
    if (wanted.error == code(protocol::superseded_commit) && !is_transactional()) error = 0;
    results.back().partitions.push_back({wanted.partition->partition_index, error});
  }
  protocol::OffsetCommitResponse out;
  out.topics = std::move(refused_).merge(
      std::move(results), [this](const ResponseTopic& topic) { return identity(topic); });
  return out;
}

bool CommitCheck::accepts_without_member() const {
  return message_.member_id.empty() &&
         std::ranges::find(wanted_, 0, &Wanted::error) != wanted_.end();
}

bool CommitCheck::is_transactional() const {
  return caller_.api_key != protocol::OffsetCommitRequest::api_key;
}

bool CommitCheck::by_id() const {
  return caller_.version >=
         (is_transactional() ? first_transactional_with_topic_ids : first_commit_with_topic_ids);
}

std::string_view CommitCheck::identity(const ResponseTopic& topic) const {
  return by_id() ? protocol::as_text(protocol::Bytes{topic.topic_id.bytes}) : topic.name;
}

// Kafka's order: an unknown id, then the right, then existence.
void CommitCheck::sort_topic(RequestTopic& topic) {
  const sdk::Metadata metadata = caller_.shard.metadata();
  const std::optional<sdk::Topic> known =
      by_id() ? metadata.by_id(to_sdk(topic.topic_id)) : metadata.by_name(topic.name);
  if (by_id() && !known) return refuse(topic, topic.partitions, Error::unknown_topic_id);
  if (by_id()) topic.name = known->name();
  if (!caller_.may(sdk::Operation::read, sdk::Resource::topic, topic.name)) {
    return refuse(topic, topic.partitions, Error::topic_authorization_failed);
  }
  if (known) {
    topic.topic_id = to_protocol(known->id());
  } else if (caller_.knows_all_topics) {
    return refuse(topic, topic.partitions, Error::unknown_topic_or_partition);
  }
  for (const RequestPartition& partition : topic.partitions) {
    if (caller_.finds(known, partition.partition_index)) {
      want(topic, partition);
    } else {
      refuse(topic, {&partition, 1}, Error::unknown_topic_or_partition);
    }
  }
}

void CommitCheck::refuse(const RequestTopic& topic, std::span<const RequestPartition> partitions,
                         Error error) {
  const auto empty = [&] { return ResponseTopic{topic.name, topic.topic_id, {}}; };
  ResponseTopic& into = refused_.at(identity(empty()), empty);
  for (const RequestPartition& partition : partitions) {
    into.partitions.push_back({partition.partition_index, code(error)});
  }
}

void CommitCheck::want(const RequestTopic& topic, const RequestPartition& partition) {
  const std::size_t limit = rules_.metadata_max_bytes;
  const std::string_view metadata = partition.committed_metadata.value_or(std::string_view{});
  const bool too_large = metadata.size() > limit && protocol::java_length(metadata) > limit;
  wanted_.push_back({&topic, &partition, too_large});
}

// One question for all partitions. Those with too much metadata are left out of it, as in Kafka,
// unless there are no others: whether the member may commit at all comes first.
void CommitCheck::ask_group() {
  std::vector<Wanted*> asked;
  for (Wanted& wanted : wanted_) {
    if (!wanted.metadata_too_large) asked.push_back(&wanted);
  }
  if (asked.empty()) {
    for (Wanted& wanted : wanted_) asked.push_back(&wanted);
  }
  const auto owner = caller_.shard.find_group(message_.group_id);
  if (owner && owner->has_facet()) {
    ask_owner(*owner, asked);
  } else {
    for (Wanted* wanted : asked) wanted->error = code(unowned_error(owner.has_value()));
  }
  const bool all_refused = std::ranges::all_of(asked, [](const Wanted* wanted) {
    return wanted->error != 0 && wanted->error != code(protocol::superseded_commit);
  });
  for (Wanted& wanted : wanted_) {
    if (!wanted.metadata_too_large) continue;
    wanted.error = all_refused ? asked.front()->error : code(Error::offset_metadata_too_large);
  }
}

void CommitCheck::ask_owner(const sdk::GroupOwner& owner, const std::vector<Wanted*>& asked) {
  std::vector<muster_topic_partition> partitions;
  partitions.reserve(asked.size());
  for (const Wanted* wanted : asked) {
    partitions.push_back({sdk::to_uuid(to_sdk(wanted->topic->topic_id)),
                          sdk::to_str(wanted->topic->name), wanted->partition->partition_index});
  }
  muster_commit commit{};
  commit.struct_size = sizeof commit;
  commit.api_key = caller_.api_key;
  commit.version = caller_.version;
  commit.group = sdk::to_str(message_.group_id);
  commit.member = sdk::to_str(message_.member_id);
  commit.instance = sdk::to_nullable_str(message_.group_instance_id);
  commit.epoch = message_.generation_id_or_member_epoch;
  commit.partitions = partitions.data();
  commit.partition_count = static_cast<std::uint32_t>(partitions.size());
  std::vector<std::int16_t> errors(asked.size(), 0);
  owner.check_commit(commit, errors);
  // The backup may have an earlier holder of the instance id, and that error would end the member.
  if (errors.front() == code(Error::fenced_instance_id) &&
      sdk::newly_restored_ms(caller_.host, caller_.shard) != 0) {
    std::ranges::fill(errors, code(Error::unknown_member_id));
  }
  for (std::size_t i = 0; i < asked.size(); ++i) asked[i]->error = errors[i];
}

// An id that no protocol owns accepts only commits without membership. It is `taken` if it has
// records that no loaded plugin can read.
Error CommitCheck::unowned_error(bool taken) const {
  if (is_transactional() && message_.group_id.empty()) return Error::invalid_group_id;
  if (message_.generation_id_or_member_epoch < 0) {
    return taken ? Error::group_id_not_found : Error::none;
  }
  if (!taken && (rules_.has_offsets || sdk::was_restored(caller_.host, caller_.shard))) {
    return Error::unknown_member_id;
  }
  const bool is_old = !is_transactional() && caller_.version < first_commit_with_group_id_not_found;
  return is_old ? Error::illegal_generation : Error::group_id_not_found;
}

}  // namespace muster::offsets
