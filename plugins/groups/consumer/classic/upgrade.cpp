// A classic group that becomes a consumer group. [shard]
#include "classic/upgrade.hpp"

#include <common/claims.hpp>
#include <common/classic_records.hpp>
#include <common/metadata_hash.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "classic/embedded_protocol.hpp"

namespace muster::consumer {
namespace {

using protocol::Error;
using ClassicMember = protocol::GroupMetadataValue::MemberMetadata;

Refusal cannot(std::string_view group_id, std::string_view why) {
  return {Error::group_id_not_found,
          sdk::text("Cannot upgrade classic group ", group_id, " to consumer group because ", why)};
}

enum class Obstacle { none, malformed, user_data, shared_partition };

std::string_view reason_for(Obstacle obstacle) {
  if (obstacle == Obstacle::malformed) return "the embedded consumer protocol is malformed.";
  if (obstacle == Obstacle::shared_partition)
    return "two members have the same partition assigned.";
  return "an unsupported custom assignor is in use. Please refer to the documentation or switch to "
         "a default assignor before re-attempting the upgrade.";
}

// What is known about the assignments of the members that are converted.
enum class Delivery {
  unknown,    // the group may be anywhere in a rebalance
  delivered,  // they are the last that went out, and count before what members reported
  withheld,   // the leader has only proposed them, so members own what they reported
  copied,     // the group is stable and stays as it is, so its assignments may hold anything
};

// The conversion of one group, member by member.
class Upgrade {
 public:
  Upgrade(const Context& context, Group& group, const protocol::GroupMetadataValue& value,
          Delivery delivery)
      : metadata_(context.metadata()),
        group_(group),
        generation_(value.generation),
        delivery_(delivery),
        is_lenient_(delivery != Delivery::unknown),
        ignores_user_data_(delivery == Delivery::copied ||
                           is_sticky_assignor(value.protocol.value_or(""))) {}

  // Takes the member over, or returns why the group cannot be.
  Obstacle add(const ClassicMember& member, ClassicMemberMetadata classic, std::int64_t joined_ms) {
    // Before the first generation no protocol is chosen, and none of them is in the record.
    protocol::Bytes subscribed = member.subscription;
    if (subscribed.empty()) subscribed = classic.first_protocol().metadata;
    const auto subscription =
        is_lenient_ ? read_subscription_leniently(subscribed) : read_subscription(subscribed);
    if (!subscription) return Obstacle::malformed;
    Partitions assigned;
    const Obstacle why = read_assigned(member.assignment, assigned);
    if (why != Obstacle::none) return why;

    MemberMetadata metadata;
    if (member.group_instance_id) metadata.instance_id = std::string(*member.group_instance_id);
    if (subscription->rack_id && !subscription->rack_id->empty()) {
      metadata.rack_id = std::string(*subscription->rack_id);
    }
    metadata.client_id = member.client_id;
    metadata.client_host = member.client_host;
    metadata.rebalance_timeout_ms = member.rebalance_timeout;
    metadata.classic = std::move(classic);
    metadata.joined_ms = joined_ms;
    group_.put_metadata(member.member_id, std::move(metadata), sorted(subscription->topics));

    if (delivery_ == Delivery::copied) {
      std::erase_if(assigned, [&](const TopicPartition& at) { return targeted_.contains(at); });
    }
    for (const TopicPartition& at : assigned) {
      if (!targeted_.insert(at).second) return Obstacle::shared_partition;
    }
    if (delivery_ == Delivery::withheld) assigned.clear();
    group_.put_target(member.member_id, assigned);
    member_ids_.push_back(member.member_id);
    const std::int32_t owned_generation =
        delivery_ == Delivery::delivered || delivery_ == Delivery::copied
            ? -1
            : subscription->generation_id;
    claimants_.push_back({std::move(assigned), owned_by(*subscription), owned_generation});
    return Obstacle::none;
  }

  void mark_outdated() { is_outdated_ = true; }

  void finish() {
    const auto holders = holders_of(claimants_, generation_);
    std::vector<CurrentAssignment> currents(claimants_.size());
    for (const auto& [at, holder] : holders) {
      currents[holder].assigned.push_back({at.topic, at.partition, generation_});
    }
    for (std::size_t i = 0; i < currents.size(); ++i) {
      currents[i].epoch = currents[i].previous_epoch = generation_;
      if (delivery_ == Delivery::withheld) group_.put_target(member_ids_[i], currents[i].held());
      static_cast<void>(group_.put_current(member_ids_[i], std::move(currents[i])));
    }
    group_.epoch = group_.assignment_epoch = generation_;
    const auto topics = group_.subscribed_topics().after({});
    const std::uint64_t hash = groups::metadata_hash(topics, metadata_);
    group_.metadata_hash =
        is_settled(holders, partitions_of(topics)) ? hash : groups::stale_metadata_hash;
  }

 private:
  // Clients list their topics in any order, but usually all in the same. That list is sorted once.
  std::span<const std::string_view> sorted(std::span<const std::string_view> topics) {
    if (!std::ranges::equal(topics, last_listed_)) {
      last_listed_.assign(topics.begin(), topics.end());
      last_sorted_.assign(last_listed_.begin(), last_listed_.end());
      std::ranges::sort(last_sorted_);
    }
    return last_sorted_;
  }

  // A member that has never synced has none.
  Obstacle read_assigned(protocol::Bytes bytes, Partitions& assigned) {
    if (bytes.empty()) return Obstacle::none;
    const auto assignment = read_assignment(bytes);
    if (!assignment) return Obstacle::malformed;
    if (!ignores_user_data_ && assignment->user_data && !assignment->user_data->empty())
      return Obstacle::user_data;
    assigned = to_partitions(assignment->assigned_partitions, metadata_);
    is_outdated_ =
        is_outdated_ || std::ranges::any_of(assignment->assigned_partitions, [&](const auto& of) {
          return !metadata_.by_name(of.topic);
        });
    return std::ranges::all_of(assigned, is_legal, &TopicPartition::partition)
               ? Obstacle::none
               : Obstacle::malformed;
  }

  template <class Names>
  std::size_t partitions_of(const Names& topics) const {
    std::size_t count = 0;
    for (const std::string_view name : topics) {
      if (const auto topic = metadata_.by_name(name)) count += topic->partition_count();
    }
    return count;
  }

  // What topics do not have is owned by nobody.
  Partitions owned_by(const protocol::ConsumerProtocolSubscription& subscription) const {
    Partitions owned = to_partitions(subscription.owned_partitions, metadata_);
    std::erase_if(owned, [&](const TopicPartition& at) {
      const auto topic = metadata_.by_id(at.topic.as<sdk::Uuid>());
      return at.partition < 0 ||
             static_cast<std::uint32_t>(at.partition) >= topic->partition_count();
    });
    return owned;
  }

  // Otherwise a rebalance was under way or due, and what it would have assigned is assigned with
  // the next heartbeat, as if the topics had changed: by itself a member that only takes another's
  // place changes no epoch.
  bool is_settled(const std::map<TopicPartition, std::size_t>& holders, std::size_t all) const {
    if (is_outdated_ || targeted_.size() != all || holders.size() != all) return false;
    for (std::size_t i = 0; i < claimants_.size(); ++i) {
      for (const TopicPartition& at : claimants_[i].assigned) {
        if (holders.at(at) != i) return false;
      }
    }
    return true;
  }

  sdk::Metadata metadata_;
  Group& group_;
  std::int32_t generation_;
  Delivery delivery_;
  bool is_lenient_;  // the upgrade by a KIP-848 member reads subscriptions as Kafka does
  bool ignores_user_data_;
  std::vector<std::string_view> member_ids_;
  std::vector<groups::Claimant<TopicPartition>> claimants_;
  std::set<TopicPartition> targeted_;
  std::vector<std::string> last_listed_;
  std::vector<std::string_view> last_sorted_;  // views `last_listed_`
  bool is_outdated_ = false;  // the assignments are for other topics, members or subscriptions
};

}  // namespace

std::expected<std::unique_ptr<Upgraded>, Refusal> upgrade(const Context& context,
                                                          std::string_view group_id,
                                                          const sdk::GroupOwner& owner,
                                                          const sdk::Listed& listed) {
  const auto refused = [&](std::string_view why) {
    context.host.info("group ", group_id, " cannot be upgraded from the classic protocol: ", why);
    return std::unexpected(cannot(group_id, why));
  };
  if (!context.settings.upgrade_allowed()) return refused("online upgrade is disabled.");
  if (listed.protocol_type != consumer_protocol_type) {
    return refused("the group does not use the consumer embedded protocol.");
  }
  const groups::ExportedGroup exported(group_id, owner);
  const protocol::GroupMetadataValue& value = exported.value;
  if (static_cast<std::int64_t>(value.members.size()) > context.settings.max_size()) {
    return refused("the group size exceeds the consumer group maximum size.");
  }
  auto upgraded = std::make_unique<Upgraded>(group_id);
  Upgrade conversion(context, upgraded->group, value, Delivery::unknown);
  const bool is_stable = listed.state == "Stable";
  // A consumer group gives each member an assignment without user data for its first protocol. Only
  // the result of a rebalance shows whether a custom assignor can do without.
  std::optional<std::string> untried;
  for (const ClassicMember& member : value.members) {
    ClassicMemberMetadata classic = exported.classic_of(member.member_id);
    const std::string& preferred = classic.first_protocol().name;
    if (preferred == "stream") {
      return refused(
          "it is a Kafka Streams application, whose assignor needs user data. "
          "Give the consumer another group.id.");
    }
    if (!is_stock_assignor(preferred) && (!is_stable || preferred != value.protocol)) {
      untried = sdk::text("member ", member.member_id, " prefers the assignor '", preferred,
                          "', which may need user data.");
    }
    const Obstacle why = conversion.add(member, std::move(classic),
                                        exported.joined_ms(member.member_id, context.now_ms()));
    if (why != Obstacle::none) return refused(reason_for(why));
  }
  if (untried && is_stable) return refused(*untried);
  if (untried) {
    return std::unexpected(
        Refusal{Error::coordinator_load_in_progress,
                sdk::text("Classic group ", group_id, " must finish its rebalance first, because ",
                          *untried)});
  }
  if (!is_stable) conversion.mark_outdated();
  conversion.finish();
  context.host.info("group ", group_id, " is upgraded to a consumer group");
  return upgraded;
}

std::expected<std::unique_ptr<Upgraded>, std::string> upgrade_for_server_assignment(
    const Context& context, std::string_view group_id,
    const protocol::SyncGroupRequest* leader_sync) {
  const auto refused = [](const auto&... parts) { return std::unexpected(sdk::text(parts...)); };
  const Settings& settings = context.settings;
  if (!settings.enabled()) return refused("the consumer protocol is disabled.");
  if (!settings.upgrade_allowed() || !settings.downgrade_allowed()) {
    return refused("group.consumer.migration.policy is not bidirectional.");
  }
  groups::ExportedGroup exported(group_id, context.shard.find_group(group_id).value());
  protocol::GroupMetadataValue& value = exported.value;
  if (value.protocol_type != consumer_protocol_type) {
    return refused("its protocol type is '", value.protocol_type, "'.");
  }
  if (static_cast<std::int64_t>(value.members.size()) > settings.max_size()) {
    return refused("it exceeds group.consumer.max.size.");
  }
  if (leader_sync != nullptr) {
    std::map<std::string_view, protocol::Bytes> proposed;
    for (const auto& one : leader_sync->assignments) proposed[one.member_id] = one.assignment;
    for (ClassicMember& member : value.members) member.assignment = proposed[member.member_id];
  }
  const std::string_view selected = value.protocol.value_or("");
  auto upgraded = std::make_unique<Upgraded>(group_id);
  Upgrade conversion(context, upgraded->group, value,
                     leader_sync != nullptr ? Delivery::withheld : Delivery::delivered);
  for (const ClassicMember& member : value.members) {
    ClassicMemberMetadata classic = exported.classic_of(member.member_id);
    // A consumer group tells each member that its first protocol was selected.
    const std::string& preferred = classic.first_protocol().name;
    if (preferred != selected && !is_stock_assignor(preferred)) {
      return refused("member ", member.member_id, " prefers the assignor '", preferred,
                     "', which may need user data.");
    }
    const Obstacle why = conversion.add(member, std::move(classic),
                                        exported.joined_ms(member.member_id, context.now_ms()));
    if (why == Obstacle::user_data) {
      return refused("'", selected, "' puts user data into assignments.");
    }
    if (why != Obstacle::none) return refused(reason_for(why));
  }
  conversion.finish();
  return upgraded;
}

std::expected<std::unique_ptr<Upgraded>, std::string> copy_classic_group(
    const Context& context, std::string_view group_id) {
  const groups::ExportedGroup exported(group_id, context.shard.find_group(group_id).value());
  auto copy = std::make_unique<Upgraded>(group_id);
  Upgrade conversion(context, copy->group, exported.value, Delivery::copied);
  for (const ClassicMember& member : exported.value.members) {
    const Obstacle why = conversion.add(member, exported.classic_of(member.member_id),
                                        exported.joined_ms(member.member_id, context.now_ms()));
    if (why != Obstacle::none) return std::unexpected(std::string(reason_for(why)));
  }
  conversion.finish();
  return copy;
}

}  // namespace muster::consumer
