#include "sweep.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "records.hpp"

namespace muster::offsets {

namespace {

// Wraps instead of overflowing: times come from records.
std::int64_t elapsed_ms(std::int64_t now_ms, std::int64_t since_ms) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(now_ms) -
                                   static_cast<std::uint64_t>(since_ms));
}

// About what an owner's tombstones for an empty group take, each of which has the id in its key.
constexpr std::size_t removed_group_bytes = 64;

// The default of producer.id.expiration.ms in Kafka.
constexpr std::int64_t producer_expiration_ms = 86'400'000;

class ExpirySweep {
 public:
  ExpirySweep(const ShardView& view, std::int64_t loaded_ms, sdk::Decision& out)
      : view_(view),
        out_(out),
        since_load_ms_(view.protocol.host.age_ms(loaded_ms).value_or(0)),
        retention_ms_(view.protocol.retention_minutes() * 60'000) {}

  bool full() const { return bytes_ >= sweep_step_bytes; }

  void owned(std::string_view group, const sdk::GroupOwner& owner) {
    if (full() || !owner.has_facet()) return;
    const sdk::Expiry expiry = owner.expires(group);
    if (expiry.when == sdk::Expiry::When::never) return;
    const auto keeps = [&](std::string_view topic) {
      return expiry.unsubscribed_only && owner.subscribes(group, topic);
    };
    // An error says that it has members, or no wish to go: it stays.
    if (all_expired(group, expiry, keeps) && owner.remove(group) == 0) {
      bytes_ += removed_group_bytes + 4 * group.size();
      view_.notices.deleted(group, out_);
    }
  }

  void simple(std::string_view group) {
    if (full()) return;
    sdk::Expiry expiry;
    expiry.when = sdk::Expiry::When::from_commit;
    if (all_expired(group, expiry, [](std::string_view) { return false; })) {
      view_.notices.deleted(group, out_);
    }
  }

  void producers() {
    for (const auto& [id, producer] : view_.offsets.transactions.producers) {
      if (full()) return;
      if (!producer.in_transaction &&
          age_ms(producer.updated_ms).value_or(since_load_ms_) >= producer_expiration_ms) {
        bytes_ += emit_producer(id, nullptr, out_);
      }
    }
  }

 private:
  template <class Keeps>
  bool all_expired(std::string_view group, const sdk::Expiry& expiry, Keeps&& keeps) {
    const TopicOffsets* topics = view_.offsets.find_group(group);
    const PendingOffsets& pending = view_.offsets.transactions.pending;
    bool all = pending.of_group(group).empty();
    if (topics == nullptr) return all;
    for (const auto& [topic, partitions] : *topics) {
      if (keeps(topic)) {
        all = false;
        continue;
      }
      for (const CommittedOffset& offset : partitions | from_the_back) {
        if (full() || !expired(offset, expiry) ||
            !pending.at({group, topic, offset.partition}).empty()) {
          all = false;
        } else {
          bytes_ += emit_tombstone({group, topic, offset.partition}, out_);
          view_.protocol.expirations.add(1);
        }
      }
    }
    return all;
  }

  bool expired(const CommittedOffset& offset, const sdk::Expiry& expiry) {
    if (offset.expire_ms == -1 && expiry.when == sdk::Expiry::When::from_time) {
      return age_ms(expiry.from_ms).value_or(0) >= retention_ms_;
    }
    const bool has_start = expiry.when == sdk::Expiry::When::from_commit && expiry.from_ms > 0;
    const std::int64_t not_before_ms = has_start ? expiry.from_ms : offset.commit_ms;
    const std::int64_t age =
        age_ms(std::max(offset.commit_ms, not_before_ms)).value_or(since_load_ms_);
    if (offset.expire_ms == -1) return age >= retention_ms_;
    return offset.expire_ms <= offset.commit_ms ||
           age >= elapsed_ms(offset.expire_ms, offset.commit_ms);
  }

  // Neighbouring offsets usually come from one commit, so the host is asked once for all of them.
  std::optional<std::int64_t> age_ms(std::int64_t timestamp_ms) {
    if (last_timestamp_ms_ != timestamp_ms) {
      last_timestamp_ms_ = timestamp_ms;
      last_age_ms_ = view_.protocol.host.age_ms(timestamp_ms);
    }
    return last_age_ms_;
  }

  const ShardView& view_;
  sdk::Decision& out_;
  std::int64_t since_load_ms_;
  std::int64_t retention_ms_;
  std::size_t bytes_ = 0;
  std::optional<std::int64_t> last_timestamp_ms_;
  std::optional<std::int64_t> last_age_ms_;
};

}  // namespace

bool sweep_expired(const ShardView& view, std::int64_t loaded_ms, sdk::Decision& out) {
  ExpirySweep sweep{view, loaded_ms, out};
  view.shard.each_group(
      [&](std::string_view group, const sdk::GroupOwner& owner) { sweep.owned(group, owner); });
  for (const auto& [group, topics] : view.offsets.groups()) {
    if (!view.shard.find_group(group)) sweep.simple(group);
  }
  sweep.producers();
  if (sweep.full()) return false;
  for (const std::string& group : view.offsets.emptied) note_emptied(group, false, out);
  return true;
}

bool sweep_deleted_topics(const ShardView& view, const std::set<DeletedTopic>& topics,
                          sdk::Decision& out) {
  std::map<std::string_view, std::vector<protocol::Uuid>> ids;
  for (const DeletedTopic& topic : topics) ids[topic.name].push_back(topic.id);
  const auto gone = [](const CommittedOffset& offset, const std::vector<protocol::Uuid>& of) {
    return offset.topic_id.is_zero() || std::ranges::find(of, offset.topic_id) != of.end();
  };
  std::map<std::string_view, std::vector<std::string_view>> topics_by_group;
  for (const auto& [topic, deleted] : ids) {
    const auto* groups = view.offsets.groups_of(topic);
    if (groups == nullptr) continue;
    for (const std::string_view group : *groups) topics_by_group[group].push_back(topic);
  }
  std::size_t bytes = 0;
  for (const auto& [key, pending] : view.offsets.transactions.pending.all()) {
    if (!topics.contains({key.topic, pending.topic_id})) continue;
    if (bytes >= sweep_step_bytes) return false;
    bytes += discard_pending(view, key, out);
  }
  for (const auto& [group, names] : topics_by_group) {
    const TopicOffsets& offsets = *view.offsets.find_group(group);
    bool any_left = names.size() < offsets.size();
    for (const std::string_view topic : names) {
      const std::vector<protocol::Uuid>& deleted = ids.at(topic);
      for (const CommittedOffset& offset : offsets.find(topic)->second | from_the_back) {
        if (!gone(offset, deleted)) {
          any_left = true;
          continue;
        }
        if (bytes >= sweep_step_bytes) return false;
        bytes += emit_tombstone({group, topic, offset.partition}, out);
      }
    }
    if (!any_left && !view.shard.find_group(group)) note_emptied(group, true, out);
  }
  return true;
}

}  // namespace muster::offsets
