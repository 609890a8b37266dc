// What members of all protocols do alike.
#include "member.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>

#include <re2/re2.h>

#include <algorithm>

namespace muster::simulation {
namespace {

using protocol::Error;

constexpr std::int64_t never = INT64_MAX;

bool cannot_serve(Error error) {
  return error == Error::coordinator_load_in_progress ||
         error == Error::coordinator_not_available || error == Error::not_coordinator;
}

}  // namespace

Member::Member(Surroundings& around, MemberSpec spec)
    : around_(around),
      spec_(std::move(spec)),
      order_(around.orders[spec_.instance.value_or(spec_.id)]),
      connection_(connect()) {
  next_at_ = now();
}

ConnectionId Member::connect() {
  return around_.network.connect(spec_.id, [this] { lose_connection(); });
}

void Member::served(Asked& asked) {
  asked.served_by = life_of_shard();
  const Execution& execution = *around_.network.execution();
  const bool is_late = asked.is_answered || execution.request < order_.request ||
                       (is_gone_ && start_ < order_.start);
  if (is_late || execution.epoch < order_.epoch) {
    tell(is_late ? "has a request decided late" : "returns to a deposed owner");
    order_.is_broken = true;
  }
  order_.request = std::max(order_.request, execution.request);
  order_.epoch = std::max(order_.epoch, execution.epoch);
  order_.start = std::max(order_.start, start_);
}

std::int64_t Member::counts_from(std::int64_t sent_at) const {
  const auto& execution = around_.network.execution();
  return execution ? std::min(sent_at, execution->deposed_at_ms.value_or(sent_at)) : sent_at;
}

bool Member::subscribes(const std::string& topic) const {
  if (std::ranges::find(spec_.topics, topic) != spec_.topics.end()) return true;
  return spec_.regex && RE2::FullMatch(topic, *spec_.regex);
}

std::int64_t Member::next_due() const {
  if (is_gone_) return never;
  std::int64_t due = sent_at_ ? *sent_at_ + patience_ms() : next_at_;
  if (const auto revokes = revokes_at()) due = std::min(due, *revokes);
  return std::max(due, stalled_until_);
}

bool Member::step() {
  if (next_due() > now()) return false;
  if (const auto revokes = revokes_at(); revokes && *revokes <= now()) {
    finish_revocation();
  } else if (sent_at_) {
    tell("waited too long");
    lose_connection();
  } else if (looks_for_coordinator_) {
    find_coordinator();
  } else {
    act();
  }
  return true;
}

std::optional<std::uint64_t> Member::life_of_shard() const {
  return around_.host.load_serving(spec_.group);
}

void Member::own(Partitions partitions) {
  if (partitions == owned_) return;
  Partitions gained;
  std::ranges::set_difference(partitions, owned_, std::inserter(gained, gained.end()));
  std::erase_if(unfetched_, [&](const TopicPartition& one) { return !partitions.contains(one); });
  fetch_offsets(gained);
  owned_ = std::move(partitions);
  ++around_.ownership_changes;
  tell("owns " + around_.topics.text(owned_));
}

std::int64_t Member::time_to_revoke() {
  return around_.random.chance(50) ? around_.random.between(5000, 40000)
                                   : around_.random.between(0, 1500);
}

std::int64_t Member::time_to_gain() {
  if (!around_.random.chance(200)) return 0;
  tell("applies its assignment late");
  return around_.random.between(1, 7000);
}

void Member::find_coordinator() {
  protocol::FindCoordinatorRequest message;
  message.coordinator_keys = {spec_.group};
  ask(message, 4, [this](host::Bytes) {
    looks_for_coordinator_ = false;
    retry_in(around_.random.between(1, 500));
  });
}

bool Member::is_failure(std::int16_t code) {
  const auto error = static_cast<Error>(code);
  if (!cannot_serve(error)) return false;
  looks_for_coordinator_ = error != Error::coordinator_load_in_progress;
  retry_in(around_.random.between(10, 1000));
  return true;
}

void Member::lose_connection() {
  drop_connection();
  if (is_gone_) return;
  connection_ = connect();
  sent_at_.reset();
  tell("has a new connection");
  fetch_offsets(std::exchange(unfetched_, {}));
  retry_in(around_.random.between(0, 300));
  on_new_connection();
}

void Member::crash() {
  tell("crashes");
  end();
  drop_connection();
}

// A real member always does, but only a group that was reset can tell.
void Member::fetch_offsets(const Partitions& partitions) {
  if (partitions.empty() || !around_.ledger.was_reset(spec_.group)) return;
  protocol::OffsetFetchRequest message;
  message.groups.push_back({.group_id = spec_.group});
  auto& topics = message.groups.back().topics.emplace();
  for (const auto& [topic, partition] : partitions) {
    topics.push_back({.topic_id = topic, .partition_indexes = {partition}});
  }
  unfetched_.insert(partitions.begin(), partitions.end());
  around_.network.ask(connection_, message, 10, [this, partitions](host::Bytes) {
    for (const TopicPartition& one : partitions) unfetched_.erase(one);
  });
}

// Some are made long before they are sent; where epochs fence partition by partition, that shows.
void Member::commit() {
  if (late_commit_ && around_.random.below(2) == 0) {
    return send(*std::exchange(late_commit_, std::nullopt));
  }
  Committed commit{epoch(), commit_version(), membership_, {}, {}, {}};
  for (const TopicPartition& one : owned_) {
    if (around_.topics.exists(one.first) && around_.random.below(2) == 0) {
      commit.offsets[one] = around_.ledger.new_offset();
    }
  }
  if (commit.offsets.empty() || !is_joined()) return;
  const bool may_be_late = spec_.speaks == Speaks::streams && !late_commit_;
  if (may_be_late && around_.random.chance(200)) {
    late_commit_ = std::move(commit);
  } else {
    send(std::move(commit));
  }
}

void Member::send(Committed made) {
  const auto commit = std::make_shared<Committed>(std::move(made));
  protocol::OffsetCommitRequest message;
  message.group_id = spec_.group;
  message.member_id = known_as();
  message.generation_id_or_member_epoch = commit->epoch;
  message.group_instance_id = spec_.instance;
  std::map<protocol::Uuid, std::string> names;
  for (const auto& [one, offset] : commit->offsets) {
    if (message.topics.empty() || message.topics.back().topic_id != one.first) {
      auto& topic = message.topics.emplace_back();
      topic.topic_id = one.first;
      topic.name = names[one.first] = around_.topics.name_of(one.first);
    }
    auto& partition = message.topics.back().partitions.emplace_back();
    partition.partition_index = one.second;
    partition.committed_offset = offset;
  }
  around_.network.ask(
      connection_, message, commit->version,
      [this, commit](host::Bytes body) { on_commit(body, *commit); },
      [this, commit] { served(*commit); });
}

void Member::served(Committed& commit) {
  const Execution& execution = *around_.network.execution();
  // The ledger does not learn of a deposed owner's commits, so none may be confirmed or fetched.
  if (execution.deposed_at_ms) return tell("commits at a deposed owner");
  for (const auto& [one, offset] : commit.offsets) {
    around_.ledger.served({spec_.group, around_.topics.name_of(one.first), one.second}, offset,
                          execution.epoch);
    if (around_.ledger.was_reset(spec_.group) && (commit.epoch != epoch() || !owned_.contains(one)))
      commit.superseded.insert(one);
    // Nothing tells a commit of an earlier membership at the same epoch; in Kafka neither.
    if (commit.membership != membership_) continue;
    const Member* const rival = around_.rival(*this, one);
    if (rival != nullptr) commit.rivals[one] = rival->spec().id;
  }
}

void Member::on_commit(host::Bytes body, const Committed& commit) {
  const auto answer = protocol::decode<protocol::OffsetCommitResponse>(body, commit.version);
  if (!answer) return around_.host.trace.violated(spec_.id + " got an unreadable answer");
  std::map<std::pair<std::string, std::int32_t>, Error> errors;
  for (const auto& topic : answer->topics) {
    const std::string name =
        commit.version >= 10 ? around_.topics.name_of(topic.topic_id) : std::string(topic.name);
    for (const auto& one : topic.partitions) {
      errors[{name, one.partition_index}] = static_cast<Error>(one.error_code);
    }
  }
  for (const auto& [one, offset] : commit.offsets) {
    const OffsetKey key{spec_.group, around_.topics.name_of(one.first), one.second};
    const auto error = errors.find({key.topic, key.partition});
    if (error == errors.end()) {
      around_.host.trace.violated(spec_.id + " is not told about its commit of " + key.topic);
    } else if (error->second == Error::none) {
      on_committed(one, commit);
    } else if (!cannot_serve(error->second)) {
      tell("is refused its commit of " + key.topic + " with error " +
           std::to_string(static_cast<int>(error->second)));
      around_.ledger.refused(key, offset);
    }
  }
}

void Member::on_committed(const TopicPartition& one, const Committed& commit) {
  const OffsetKey key{spec_.group, around_.topics.name_of(one.first), one.second};
  const std::int64_t offset = commit.offsets.at(one);
  const std::string what = key.topic + "-" + std::to_string(key.partition);
  tell("has committed " + what + " at " + std::to_string(offset));
  // A live reset confirms a late commit without storing it. It must not replace another owner's.
  if (commit.superseded.contains(one)) {
    if (commit.rivals.contains(one)) around_.ledger.refused(key, offset);
    return;
  }
  const auto& execution = around_.network.execution();
  if (!execution || !around_.ledger.confirmed(key, offset, execution->epoch)) {
    return around_.host.trace.violated(spec_.id + " had a commit confirmed, but not by the owner");
  }
  const auto rival = commit.rivals.find(one);
  if (rival == commit.rivals.end()) return;
  around_.host.trace.violated(spec_.id + " could commit " + what + ", which was " + rival->second +
                              "'s");
}

}  // namespace muster::simulation
