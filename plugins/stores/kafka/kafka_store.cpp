#include "kafka_store.hpp"

#include <future>
#include <thread>

#include "topic/topic_partition.hpp"

namespace muster::kafka_store {
namespace {

// In this time, an owner that has the state in memory notices harm to its log and repairs it.
constexpr std::chrono::seconds owners_repair_time{7};
constexpr std::chrono::seconds listing_timeout{10};

// Runs `start` on the store's thread, and waits until the callback that it gets has been called.
template <class Value, class Start>
Value await(client::Cluster& cluster, Start start) {
  std::promise<Value> promise;
  std::future<Value> result = promise.get_future();
  cluster.post([promise = std::move(promise), start = std::move(start)]() mutable {
    start([promise = std::move(promise)](auto&&... value) mutable {
      promise.set_value(std::forward<decltype(value)>(value)...);
    });
  });
  return result.get();
}

// Repeats a step while its failure may pass, for up to `listing_timeout`.
template <class Start>
client::Result<void> await_patiently(client::Cluster& cluster, const Start& start) {
  const auto deadline = std::chrono::steady_clock::now() + listing_timeout;
  for (;; std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
    auto result = await<client::Result<void>>(cluster, start);
    if (result || result.error().cause != client::Cause::unreachable ||
        std::chrono::steady_clock::now() >= deadline) {
      return result;
    }
  }
}

bool is_listed(StateTopic& topic) {
  return await<bool>(topic.cluster(), [&](auto done) { done(topic.exists()); });
}

// Once a broker has listed the topic, the step is repeated, because other brokers may learn of a
// new topic later. An upstream that never responded is reported at once.
template <class Start>
client::Result<void> await_topic(StateTopic& topic, const Start& start) {
  auto result = await<client::Result<void>>(topic.cluster(), start);
  const bool may_pass =
      !result && result.error().cause == client::Cause::unreachable && is_listed(topic);
  return may_pass ? await_patiently(topic.cluster(), start) : result;
}

std::string deleted_text(const StateTopic& topic) {
  return sdk::text("the state was lost when the topic ", topic.name(), " was deleted; ",
                   lost_topic_advice);
}

void require(const client::Result<void>& result) {
  if (result) return;
  const bool is_lasting = result.error().cause == client::Cause::settings;
  throw sdk::Failure(is_lasting ? MUSTER_INVALID_ARGUMENT : MUSTER_UNAVAILABLE,
                     result.error().what);
}

std::string required_cluster_name(const sdk::Options& values) {
  std::string cluster = upstream::cluster_name(values);
  if (!cluster.empty()) return cluster;
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                     "the Kafka store needs a name for its topic; set cluster.name");
}

client::ClusterConfig store_connections(const sdk::Host& host, const upstream::Access& access) {
  access.log_renewals(host);
  // Each shard has at most one write and one read in flight, and each of them takes a connection.
  return {.bootstrap = access.bootstrap,
          .credentials = access.read_credentials(),
          .pool_sizes = {16, 64, 8, 16},
          .vet = upstream::vet_broker,
          .on_exception =
              [host](std::string_view what) { host.error("the Kafka store failed: ", what); },
          .real_addresses = access.fronted};
}

Host to_host(const sdk::Peer& peer) {
  return {peer.id, peer.address, peer.flags | compression_flags, peer.requirements,
          std::string(sdk::as_text(peer.details))};
}

std::string unreadable(std::string_view topic, std::uint32_t shard, const Loss& loss) {
  return sdk::text("cannot read partition ", shard, " of the topic ", topic, ": ", loss.message);
}

void write_state(const StateSnapshot& state, sdk::RecordSink& out) {
  state.for_each([&](std::uint64_t sequence, sdk::Bytes key, sdk::Bytes value) {
    out.record(sequence, key, value);
  });
}

}  // namespace

KafkaStore::KafkaStore(const sdk::Host& host, const sdk::Options& values, LogSettings log)
    : host_(host),
      cluster_name_(required_cluster_name(values)),
      access_(upstream::Access::read(values, upstream::store_client_id)),
      log_settings_(std::move(log)),
      cluster_(store_connections(host, access_)),
      routes_(cluster_, {}) {
  log_settings_.compresses = sdk::BoolOption(values, "store.compression.enable")();
  discard(sdk::ListOption(values, "store.check.discard")());
}

KafkaStore::~KafkaStore() {
  closing_ = true;
  for (Space& space : spaces_) {
    try {
      await<void>(cluster_, [&](auto done) { space.close(std::move(done)); });
    } catch (const std::exception& fault) {
      sdk::Complaint(host_.log_table(), "leaving the hosts' group").say(fault.what());
    }
  }
  cluster_.stop();
}

void KafkaStore::open(const sdk::OpenSpace& request) {
  if (request.shards == 0) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "a shard space must have at least one shard");
  }
  std::unique_lock lock(mutex_);
  const std::string space_name(request.space);
  if (open_.contains(space_name)) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                       "the shard space " + space_name + " is open already");
  }
  LogSettings log = log_settings_;
  log.claimant = sharing_ ? sharing_->own.address : "a muster command";
  log.leases = log.leases && sharing_;
  Space& space =
      spaces_.emplace_back(host_, cluster_, routes_,
                           SpaceSetup{space_name, upstream::state_name(cluster_name_, space_name),
                                      request.shards, request.events, sharing_, std::move(log)});
  // The host may load a gained shard before this returns.
  open_.emplace(space_name, &space);
  lock.unlock();
  const auto failure =
      await<std::optional<sdk::Failure>>(cluster_, [&](auto done) { space.open(std::move(done)); });
  if (!failure) return;
  lock.lock();
  open_.erase(space_name);
  throw sdk::Failure(*failure);
}

Space& KafkaStore::space_of(const sdk::ShardId& id) const {
  const std::lock_guard lock(mutex_);
  const auto found = open_.find(id.space);
  if (found != open_.end() && id.shard < found->second->shard_count()) return *found->second;
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                     sdk::text("there is no shard ", id.shard, " in space ", id.space));
}

std::vector<Space*> KafkaStore::open_spaces() const {
  const std::lock_guard lock(mutex_);
  std::vector<Space*> spaces;
  spaces.reserve(open_.size());
  for (const auto& [space_name, space] : open_) spaces.push_back(space);
  return spaces;
}

void KafkaStore::load(const sdk::ShardLife& life, sdk::RecordSink& out) {
  Space& space = space_of(life.id);
  const auto state = await<std::expected<StateSnapshot, Loss>>(cluster_, [&](auto done) {
    space.shards().load(life.id.shard, life.epoch, std::move(done));
  });
  if (!state) throw sdk::Failure(state.error().code(), state.error().message);
  write_state(*state, out);
}

void KafkaStore::commit(const sdk::Batch& batch, sdk::CommitDone done) {
  if (closing_) return done(MUSTER_UNAVAILABLE);
  cluster_.post([&space = space_of(batch.life.id), shard = batch.life.id.shard,
                 epoch = batch.life.epoch,
                 encoded = EncodedCommit::of(batch.sequence, batch.records),
                 done = std::move(done)]() mutable {
    space.shards().commit(shard, epoch, std::move(encoded), std::move(done));
  });
}

std::uint64_t KafkaStore::batch_limit() const {
  const std::lock_guard lock(mutex_);
  std::uint64_t limit = max_batch_bytes;
  for (const auto& [space_name, space] : open_) limit = std::min(limit, space->batch_limit());
  return limit;
}

void KafkaStore::share(const sdk::Peer& own, const sdk::SharingEvents& events) {
  const std::lock_guard lock(mutex_);
  sharing_ = Sharing{to_host(own), events};
}

void KafkaStore::update(const sdk::Peer& own) {
  const std::lock_guard lock(mutex_);
  if (!sharing_) return;
  sharing_->own = to_host(own);
  for (const auto& entry : open_) {
    cluster_.post([space = entry.second, own = sharing_->own] { space->update(own); });
  }
}

void KafkaStore::unreachable(std::string_view id) {
  for (Space* const space : open_spaces()) {
    cluster_.post([space, id = std::string(id)] { space->unreachable(id); });
  }
}

client::Result<void> KafkaStore::recall_id(StateTopic& topic) {
  const auto added = stored_ids_.try_emplace(&topic, host_, topic, routes_);
  if (!added.second) return {};
  return await_patiently(cluster_, [&](auto done) { added.first->second.recall(std::move(done)); });
}

bool KafkaStore::is_deleted(StateTopic& topic) {
  if (!is_listed(topic)) {
    require(await_topic(topic, [&](auto done) { topic.refresh(std::move(done)); }));
  }
  // An export must work while a group coordinator does not.
  (void)recall_id(topic);
  return !is_listed(topic) &&
         await<bool>(cluster_, [&](auto done) { done(!topic.lost_id().is_zero()); });
}

StateTopic& KafkaStore::topic_to_read(std::string_view space, std::uint32_t shards) {
  StateTopic& topic = unopened_topic(space);
  if (is_deleted(topic)) throw sdk::Failure(MUSTER_CORRUPT, deleted_text(topic));
  require(await_topic(topic, [&](auto done) { topic.find(shards, std::move(done)); }));
  return topic;
}

std::expected<StateSnapshot, Loss> KafkaStore::read_shard(StateTopic& topic, std::uint32_t shard) {
  return await<std::expected<StateSnapshot, Loss>>(cluster_, [&](auto done) {
    read_state(open_partition(topic, shard), log_settings_, std::move(done));
  });
}

void KafkaStore::read(const sdk::ShardId& id, std::uint32_t shards, sdk::RecordSink& out) {
  if (id.shard >= shards) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                       sdk::text("there is no shard ", id.shard, " in space ", id.space));
  }
  StateTopic& topic = topic_to_read(id.space, shards);
  const auto state = read_shard(topic, id.shard);
  if (!state)
    throw sdk::Failure(state.error().code(), unreadable(topic.name(), id.shard, state.error()));
  write_state(*state, out);
}

StateTopic& KafkaStore::unopened_topic(std::string_view space) {
  return read_topics_
      .try_emplace(std::string(space), cluster_, upstream::state_name(cluster_name_, space),
                   StateTopic::Events{})
      .first->second;
}

std::vector<sdk::Peer> KafkaStore::peers(std::string_view space) {
  // Without the topic there is no host, and looking for their group may create __consumer_offsets.
  StateTopic& topic = unopened_topic(space);
  require(await_topic(topic, [&](auto done) { topic.refresh(std::move(done)); }));
  if (!is_listed(topic)) return {};
  const auto hosts = await<client::Result<std::vector<Host>>>(cluster_, [&](auto done) {
    list_members(cluster_, routes_, upstream::state_name(cluster_name_, space), listing_timeout,
                 std::move(done));
  });
  if (!hosts) require(std::unexpected(hosts.error()));
  std::vector<sdk::Peer> found;
  std::ranges::transform(*hosts, std::back_inserter(found), to_peer);
  return found;
}

void KafkaStore::require_damage(StateTopic& topic, std::uint32_t shard) {
  const auto state = read_shard(topic, shard);
  if (state) throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "it is not damaged");
  if (state.error().cause == LossCause::corrupt) return;
  throw sdk::Failure(state.error().code(), unreadable(topic.name(), shard, state.error()));
}

void KafkaStore::replace(const sdk::ShardId& id, std::uint32_t shards,
                         const sdk::Records& records) {
  if (StateTopic& deleted = unopened_topic(id.space); is_deleted(deleted)) {
    require(
        await_patiently(cluster_, [&](auto done) { deleted.prepare(shards, std::move(done)); }));
  }
  StateTopic& topic = topic_to_read(id.space, shards);
  require(await_topic(topic, [&](auto done) { topic.check_settings(std::move(done)); }));
  require_damage(topic, id.shard);
  if (!std::exchange(has_awaited_owners_, true) && !peers(id.space).empty()) {
    std::this_thread::sleep_for(owners_repair_time);
    require_damage(topic, id.shard);
  }
  StateCopy copy{.is_backup = true};
  const auto limit = await<std::uint64_t>(
      cluster_, [&](auto done) { done(commit_limit(topic.max_write_bytes())); });
  std::uint64_t sequence = 0;
  for (const sdk::Record record : records) {
    if (record.key.size() + record.value.value_or(sdk::Bytes{}).size() > limit) {
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, sdk::text("a record exceeds ", batch_limit_name));
    }
    copy.state.map->apply({++sequence, record.key, record.value});
  }
  LogSettings settings = log_settings_;
  settings.claimant = unique_claimant("a muster command");
  std::optional<ShardLog> log;
  const auto failure = await<std::optional<Loss>>(cluster_, [&](auto done) {
    const auto finish = [&log, shared = std::make_shared<decltype(done)>(std::move(done))](
                            const std::optional<Loss>& loss) {
      log.reset();
      (*shared)(loss);
    };
    log.emplace(open_partition(topic, id.shard), settings,
                LogEvents{.lost = finish, .repaired = [finish] { finish(std::nullopt); }},
                std::move(copy));
  });
  if (failure) throw sdk::Failure(failure->code(), failure->message);
}

void KafkaStore::reload() {
  client::Credentials credentials = access_.read_credentials();
  if (const auto broker = cluster_.address_of(client::any_node)) {
    upstream::try_credentials(credentials, broker->address);
  }
  cluster_.set_credentials(std::move(credentials));
}

std::string KafkaStore::not_ready() const {
  for (const Space* const space : open_spaces()) {
    if (std::string reason = space->not_ready(); !reason.empty()) return reason;
  }
  return {};
}

bool KafkaStore::is_intact(const sdk::Findings& findings) {
  StateTopic& topic = topic_to_read("groups", 0);
  const auto safe = await_topic(topic, [&](auto done) { topic.check_settings(std::move(done)); });
  if (!safe && safe.error().cause != client::Cause::settings) require(safe);
  if (!safe) findings.damage(safe.error().what);
  bool intact = safe.has_value();
  const auto shards = await<std::uint32_t>(cluster_, [&](auto done) { done(topic.partitions()); });
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    const auto state = read_shard(topic, shard);
    if (state) continue;
    const std::string why = unreadable(topic.name(), shard, state.error());
    if (state.error().code() != MUSTER_CORRUPT) throw sdk::Failure(state.error().code(), why);
    findings.damage(why);
    intact = false;
  }
  return intact;
}

// A host serves without them, so they are no error unless no other shard is left.
void KafkaStore::note_unreadable_shards(StateTopic& topic, std::uint32_t shards,
                                        const sdk::Findings& findings) {
  std::vector<std::string> notes;
  std::uint32_t damaged = 0;
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    const auto state = read_shard(topic, shard);
    if (state) continue;
    if (state.error().cause == LossCause::corrupt && ++damaged == shards) {
      return findings.damage(
          sdk::text("all shards are damaged: ", unreadable(topic.name(), shard, state.error()),
                    "; unless running hosts repair them, ", lost_topic_advice));
    }
    const bool is_damage = state.error().code() == MUSTER_CORRUPT;
    notes.push_back(unreadable(topic.name(), shard, state.error()) +
                    (is_damage ? "; unless a running host repairs it, its groups are not served"
                               : "; the later ones were not tried"));
    if (!is_damage) break;
  }
  for (const std::string& note : notes) findings.note(note);
}

void KafkaStore::try_start(std::uint32_t shards, const sdk::Findings& findings) {
  const std::string name = upstream::state_name(cluster_name_, "groups");
  StateTopic& topic = unopened_topic("groups");
  const auto usable =
      await_topic(topic, [&](auto done) { topic.rehearse(shards, std::move(done)); });
  if (usable) {
    for (const std::string& drawback : topic.drawbacks()) findings.note(drawback);
    if (const auto recalled = recall_id(topic); !recalled) findings.note(recalled.error().what);
    if (is_deleted(topic)) {
      findings.damage(deleted_text(topic));
    } else if (is_listed(topic)) {
      note_unreadable_shards(topic, shards, findings);
    }
  } else {
    findings.damage(usable.error().what +
                    (topic.has_other_count() ? "; set offsets.topic.num.partitions" : ""));
  }
  const auto topology = await<client::Routes::Refresh>(
      cluster_, [&](auto done) { routes_.refresh(std::move(done)); });
  if (!topology) return findings.damage(topology.error().what);
  const auto joinable = try_joining(cluster_, **topology, {.group = name, .shards = shards});
  if (!joinable) findings.damage(joinable.error().what);
}

void KafkaStore::verify(const sdk::Host& host, const sdk::Options& values,
                        const sdk::Findings& findings) {
  if (const std::int64_t shards = sdk::Int64Option(values, "store.check.shards")(); shards > 0) {
    return KafkaStore(host, values).try_start(static_cast<std::uint32_t>(shards), findings);
  }
  KafkaStore(host, values).is_intact(findings);
}

void KafkaStore::repair(const sdk::Host& host, const sdk::Options& values,
                        const sdk::Findings& findings) {
  if (KafkaStore(host, values).is_intact(findings)) return;
  throw sdk::Failure(MUSTER_CORRUPT,
                     "this command does not repair a state topic; correct its settings, and use "
                     "`muster state import --shard` or `muster state discard` for a damaged shard");
}

void KafkaStore::discard(const sdk::Strings& spaces) {
  std::vector<std::string> topics;
  for (const std::string_view space : spaces) {
    if (!space.starts_with("check-")) {
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                         sdk::text("store.check.discard names the space '", space,
                                   "', which is not one of `muster plugin check`"));
    }
    topics.push_back(upstream::state_name(cluster_name_, space));
  }
  if (topics.empty()) return;
  require(await<client::Result<void>>(
      cluster_, [&](auto done) { delete_topics(cluster_, std::move(topics), std::move(done)); }));
}

}  // namespace muster::kafka_store
