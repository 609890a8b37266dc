#include "fetching/delivery.hpp"

#include <muster/sdk/failure.hpp>

#include <algorithm>
#include <utility>
#include <variant>

namespace muster::share {
namespace {

const std::string* find_group(const std::map<std::uint64_t, std::string>& in, std::uint64_t token) {
  const auto found = in.find(token);
  return found == in.end() ? nullptr : &found->second;
}

void show_in_flight(Leader& leader) {
  leader.metrics->in_flight_records.set(leader.partition->in_flight_records());
  leader.metrics->in_flight_batches.set(
      static_cast<std::int64_t>(leader.partition->in_flight_batches()));
}

}  // namespace

std::optional<SharePartition> load_partition(const StoredState& stored, std::int64_t start_offset) {
  const bool has_start = stored.start_offset >= 0;
  return SharePartition::load(has_start ? stored.start_offset : start_offset, stored.batches);
}

QueueCounts queue_counts(const Leader& leader) {
  const std::int64_t delayed = leader.partition->delayed_records();
  if (!leader.order)
    return {.delayed = delayed, .deliverable = leader.partition->available_records()};
  const KeyOrder& order = *leader.order;
  return {delayed,
          order.blocked(),
          std::ssize(order.deliverable()),
          order.longest_queue().length,
          order.memory(),
          !order.problem().empty()};
}

const KeyOrder* GroupDelivery::find_order(const TopicPartition& id) const {
  const Leader* leader = find_leader(id);
  return leader == nullptr ? nullptr : leader->order.get();
}

const Leader* GroupDelivery::find_leader(const TopicPartition& id) const {
  const auto found = leaders.find(id);
  return found == leaders.end() ? nullptr : &found->second;
}

const Session* GroupDelivery::find_session(const SessionId& id) const {
  const auto found = sessions.find(id);
  return found == sessions.end() ? nullptr : &found->second;
}

bool GroupDelivery::reads_for(std::uint64_t fetch) const {
  return std::ranges::any_of(calls, [&](const auto& entry) {
    return entry.second.kind == CallKind::records && entry.second.fetch == fetch;
  });
}

Deliveries::~Deliveries() {
  for (const auto& [id, group] : groups_) {
    for (const auto& entry : group.sessions) session_count_.closed(entry.first.node);
  }
}

const GroupDelivery& Deliveries::of(std::string_view group) const {
  static const GroupDelivery none;
  const auto found = groups_.find(group);
  return found == groups_.end() ? none : found->second;
}

const std::string* Deliveries::group_of_fetch(std::uint64_t token) const {
  return find_group(fetches_, token);
}

const std::string* Deliveries::group_of_call(std::uint64_t token) const {
  return find_group(calls_, token);
}

const Deliveries::Members* Deliveries::sessions_of(std::uint64_t connection) const {
  const auto found = by_connection_.find(connection);
  return found == by_connection_.end() ? nullptr : &found->second;
}

void Deliveries::close_session(std::string_view group, GroupDelivery& of, const SessionId& id) {
  const auto found = of.sessions.find(id);
  if (found == of.sessions.end()) return;
  const auto connection = by_connection_.find(found->second.connection);
  if (connection != by_connection_.end()) {
    const auto members = connection->second.find(group);
    if (members != connection->second.end()) members->second.erase(id);
  }
  metrics_.sessions.add(-1);
  metrics_.session_partitions.add(-std::ssize(found->second.partitions));
  of.sessions.erase(found);
  session_count_.closed(id.node);
}

void Deliveries::forget_empty(std::string_view group) {
  const auto found = groups_.find(group);
  if (found == groups_.end() || !found->second.empty()) return;
  // A connection that outlives the group has nothing of it left to close.
  for (auto at = by_connection_.begin(); at != by_connection_.end();) {
    at->second.erase(found->first);
    at = at->second.empty() ? by_connection_.erase(at) : std::next(at);
  }
  groups_.erase(found);
}

void Deliveries::drop_leader(std::string_view group, const TopicPartition& id) {
  counters_.forget(group, id);
  const auto found = groups_.find(group);
  if (found == groups_.end()) return;
  found->second.leaders.erase(id);
  forget_empty(group);
}

// Applies one change to the group it is of.
class Deliveries::Replay {
 public:
  Replay(Deliveries& delivery, std::string_view group, const StoredStates& stored)
      : delivery_(delivery), id_(group), stored_(stored), group_(find_or_make()) {}

  void operator()(SessionOpened& change) {
    delivery_.close_session(id_, group_, change.id);
    std::erase(group_.awaited, change.id.member);
    Session& session = group_.sessions[change.id];
    session.connection = change.connection;
    session.add(change.partitions, false);
    delivery_.by_connection_[change.connection][std::string(id_)].insert(change.id);
    delivery_.session_count_.opened(change.id.node);
    delivery_.metrics_.sessions.add(1);
    delivery_.metrics_.session_partitions.add(std::ssize(session.partitions));
  }
  void operator()(SessionMoved& change) {
    Session& session = session_of(change.id);
    const std::int64_t before = std::ssize(session.partitions);
    session.epoch = change.epoch;
    session.add(change.added, true);
    session.forget(change.forgotten);
    delivery_.metrics_.session_partitions.add(std::ssize(session.partitions) - before);
  }
  void operator()(SessionNoted& change) { session_of(change.id).note(change.answered); }
  void operator()(SessionClosed& change) { delivery_.close_session(id_, group_, change.id); }
  void operator()(ConnectionGone& change) {
    const auto found = delivery_.by_connection_.find(change.connection);
    if (found == delivery_.by_connection_.end()) return;
    const auto members = found->second.find(id_);
    if (members != found->second.end()) found->second.erase(members);
    if (found->second.empty()) delivery_.by_connection_.erase(found);
  }

  void operator()(FetchWaits& change) {
    group_.client_id = change.fetch.client_id;
    group_.waiting[change.token] = std::move(change.fetch);
    delivery_.fetches_.insert_or_assign(change.token, std::string(id_));
  }
  void operator()(FetchFailed& change) {
    const auto found = group_.waiting.find(change.token);
    if (found == group_.waiting.end()) return;
    auto& failed = found->second.failed;
    failed.insert(failed.end(), change.failed.begin(), change.failed.end());
    std::int64_t& deadline_ms = found->second.limits.deadline_ms;
    deadline_ms = std::min(deadline_ms, change.deadline_ms);
    found->second.throttle_ms = std::max(found->second.throttle_ms, change.throttle_ms);
  }
  void operator()(FetchDone& change) {
    for (auto call = group_.calls.begin(); call != group_.calls.end();) {
      const auto at = call++;
      if (at->second.kind == CallKind::records && at->second.fetch == change.token) end(at);
    }
    group_.waiting.erase(change.token);
    delivery_.fetches_.erase(change.token);
  }

  void operator()(CallMade& change) {
    for (const PartitionRead& read : change.call.reads) {
      Leader& leader = group_.leaders[read.id];
      if (!leader.order || change.call.kind != CallKind::log_start) leader.read_by = change.token;
    }
    delivery_.calls_.insert_or_assign(change.token, std::string(id_));
    delivery_.next_call_ = std::max(delivery_.next_call_, change.token + 1);
    group_.calls[change.token] = std::move(change.call);
  }
  void operator()(CallDone& change) {
    const auto found = group_.calls.find(change.token);
    if (found != group_.calls.end()) end(found);
  }

  void operator()(LeaderMade& change) {
    const StoredState* stored = stored_.find(id_, change.id);
    if (stored == nullptr)
      throw sdk::Failure(MUSTER_CORRUPT, "the share partition has no stored state");
    auto partition = load_partition(*stored, change.start_offset);
    if (!partition)
      throw sdk::Failure(MUSTER_CORRUPT, "the stored share partition state is invalid");
    Leader& leader = group_.leaders[change.id];
    leader.partition = std::move(*partition);
    leader.metrics.emplace(delivery_.host_, group_.series, id_, change.topic, change.id.partition);
    show_in_flight(leader);
  }
  void operator()(LeaderChanged& change) {
    Leader& leader = leader_of(change.id);
    const auto changes = read_changes(change.changes);
    if (!changes || !leader.partition->apply(*changes)) {
      throw sdk::Failure(MUSTER_CORRUPT,
                         "the changes are inconsistent with the share partition's state");
    }
    for (const RunChange& run : changes->runs) {
      if (run.kind != RunChange::Kind::add) continue;
      leader.metrics->batch_records.add(run.last_offset - run.first_offset + 1);
    }
    if (leader.order) leader.order->follow(*changes);
    show_queue(leader);
    show_in_flight(leader);
  }
  void operator()(LeaderMeasured& change) {
    leader_of(change.id).record_bytes = change.record_bytes;
  }
  void operator()(LeaderDropped& change) { group_.leaders.erase(change.id); }

  void operator()(OrderSet& change) {
    Leader& leader = leader_of(change.id);
    leader.read_by = 0;
    leader.order = change.is_on
                       ? std::make_unique<KeyOrder>(*leader.partition, delivery_.cache_,
                                                    group_.cache_holders, change.is_read_committed)
                       : nullptr;
    show_queue(leader);
  }
  void operator()(BatchesRead& change) {
    order_of(change.id).add_batches(change.batches, std::move(change.next));
    show_queue(leader_of(change.id));
  }
  void operator()(SplitStarted& change) {
    order_of(change.id).split_run = change.run;
    delivery_.next_call_ = std::max(delivery_.next_call_, change.run + 1);
  }
  void operator()(RecordsSplit& change) {
    order_of(change.id).add_records(std::move(change.split), change.retry_at_ms);
    show_queue(leader_of(change.id));
  }
  void operator()(RecordsAdmitted& change) {
    order_of(change.id).admit(change.up_to);
    show_queue(leader_of(change.id));
  }
  void operator()(LogStartChecked& change) {
    order_of(change.id).log_checked_ms = change.at_ms;
    order_of(change.id).start_at(change.offset);
    show_queue(leader_of(change.id));
  }
  void operator()(CacheTrimmed& change) {
    order_of(change.id).trim(change.from);
    show_queue(leader_of(change.id));
  }
  void operator()(MembersAwaited& change) {
    group_.awaited = std::move(change.members);
    group_.awaited_until_ms = change.until_ms;
  }

 private:
  using Call = std::map<std::uint64_t, DeliveryCall>::iterator;

  GroupDelivery& find_or_make() {
    const auto found = delivery_.groups_.find(id_);
    if (found != delivery_.groups_.end()) return found->second;
    GroupDelivery& made = delivery_.groups_[std::string(id_)];
    made.metrics.emplace(delivery_.host_, sdk::label("group", id_));
    return made;
  }
  Session& session_of(const SessionId& id) {
    const auto found = group_.sessions.find(id);
    if (found == group_.sessions.end()) throw sdk::Failure(MUSTER_CORRUPT, "no such share session");
    return found->second;
  }
  Leader& leader_of(const TopicPartition& id) {
    const auto found = group_.leaders.find(id);
    if (found == group_.leaders.end() || !found->second.partition) {
      throw sdk::Failure(MUSTER_CORRUPT, "the share partition is not loaded");
    }
    return found->second;
  }
  KeyOrder& order_of(const TopicPartition& id) {
    if (const auto& order = leader_of(id).order) return *order;
    throw sdk::Failure(MUSTER_CORRUPT, "the share partition is not ordered");
  }

  void show_queue(Leader& leader) const {
    if (!leader.queue_metrics) {
      if (!leader.order && leader.partition->delayed_records() == 0) return;
      leader.queue_metrics = std::make_unique<QueueMetrics>(delivery_.host_, *leader.metrics);
    }
    leader.queue_metrics->show(queue_counts(leader));
  }

  void end(Call call) {
    for (const PartitionRead& read : call->second.reads) {
      const auto leader = group_.leaders.find(read.id);
      if (leader == group_.leaders.end() || leader->second.read_by != call->first) continue;
      leader->second.read_by = 0;
      // Where it begins was not found.
      if (!leader->second.partition) group_.leaders.erase(leader);
    }
    delivery_.calls_.erase(call->first);
    group_.calls.erase(call);
  }

  Deliveries& delivery_;
  std::string_view id_;
  const StoredStates& stored_;
  GroupDelivery& group_;
};

// Each part as the note that would bring it back.
void Deliveries::add_to(groups::Digest& digest) const {
  for (const auto& [id, group] : groups_) {
    digest.add(id);
    digest.add(group.client_id);
    digest.add(to_bytes(id, MembersAwaited{group.awaited, group.awaited_until_ms}));
    for (const auto& [session_id, session] : group.sessions) {
      std::vector<TopicPartition> all;
      SessionMoved rest{session_id, session.epoch, {}, {}};
      for (const SessionPartition& one : session.partitions) {
        all.push_back(one.id);
        if (one.is_owed) rest.added.push_back(one.id);
      }
      digest.add(to_bytes(id, SessionOpened{session_id, session.connection, std::move(all)}));
      digest.add(to_bytes(id, rest));
    }
    for (const auto& [token, fetch] : group.waiting) {
      digest.add(to_bytes(id, FetchWaits{token, fetch}));
    }
    for (const auto& [token, call] : group.calls) digest.add(to_bytes(id, CallMade{token, call}));
    for (const auto& [at, leader] : group.leaders) {
      digest.add(to_bytes(id, LeaderMade{at, static_cast<std::int64_t>(leader.read_by)}));
      digest.add(to_bytes(id, LeaderMeasured{at, leader.record_bytes}));
      if (leader.partition) {
        protocol::Buffer bytes;
        {
          protocol::Writer out(bytes);
          leader.partition->write(out);
          if (leader.order) leader.order->write(out);
        }
        digest.add(sdk::Bytes(bytes));
      }
    }
  }
}

void Deliveries::replay(protocol::Bytes key, protocol::Bytes value, const StoredStates& stored) {
  auto note = read_delivery_note(key, value);
  if (!note) throw sdk::Failure(MUSTER_CORRUPT, "invalid share group note");
  {
    Replay replay(*this, note->group, stored);
    std::visit(replay, note->change);
  }
  forget_empty(note->group);
}

}  // namespace muster::share
