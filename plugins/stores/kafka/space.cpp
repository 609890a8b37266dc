#include "space.hpp"

#include <algorithm>

namespace muster::kafka_store {
namespace {

constexpr std::chrono::milliseconds shared_open_wait{3'000};
constexpr std::chrono::milliseconds unshared_open_wait{10'000};
constexpr std::chrono::milliseconds shortest_prepare_pause{20};
constexpr std::chrono::milliseconds longest_prepare_pause{500};
// The brokers log each refused login.
constexpr std::chrono::milliseconds refused_login_pause{5'000};
constexpr std::uint64_t ticks_per_settings_check = 5;
constexpr std::chrono::milliseconds group_hearing_time{1'500};

// To the host, MUSTER_INVALID_ARGUMENT means that the number of shards is wrong.
sdk::Failure open_failure(const client::Failure& failure, bool other_count = false) {
  if (other_count) return {MUSTER_INVALID_ARGUMENT, failure.what};
  if (failure.cause == client::Cause::settings) return {MUSTER_UNAVAILABLE, failure.what};
  return {MUSTER_UNAVAILABLE, "cannot use the upstream: " + failure.what};
}

}  // namespace

Space::Space(const sdk::Host& host, client::Cluster& cluster, client::Routes& routes,
             SpaceSetup setup)
    : host_(host),
      routes_(routes),
      setup_(std::move(setup)),
      topic_(cluster, setup_.topic,
             {.other_cluster = [this](const std::string& why) { refuse({MUSTER_CORRUPT, why}); },
              .deleted = [this](const std::string& why) { topic_deleted(why); }}),
      stored_id_(host, topic_, routes),
      shards_(host, topic_, setup_.shards, setup_.log, shard_hooks()) {}

OwnedShards::Hooks Space::shard_hooks() {
  return {.gained =
              [this](std::uint32_t shard, std::uint64_t epoch) {
                setup_.events.gained({{setup_.space, shard}, epoch});
                if (opened_ && shards_.serves_all()) report_open(std::nullopt);
              },
          .lost = [this](std::uint32_t shard) { setup_.events.lost({setup_.space, shard}); },
          .failed =
              [this](const sdk::Failure& why) {
                is_deposed_ |= why.code() == MUSTER_FENCED;
                if (opened_) refuse(why);
              },
          .confirm =
              [this](client::Cluster::Task task) {
                if (membership_) membership_->confirm(std::move(task));
              },
          .leased =
              [this](std::uint32_t shard, std::int64_t until_us, std::int64_t earlier_until_us) {
                if (!setup_.sharing) return;
                setup_.sharing->events.leased({setup_.space, shard}, until_us, earlier_until_us);
              },
          .damaged =
              [this](std::uint32_t shard, bool is_damaged) {
                if (setup_.sharing)
                  setup_.sharing->events.damaged({setup_.space, shard}, is_damaged);
              }};
}

void Space::open(Opened done) {
  opened_ = std::move(done);
  started_at_ = Partition::Clock::now();
  publish();
  if (setup_.sharing) {
    topic_.cluster().after(shared_open_wait, [this] { report_open(std::nullopt); });
  }
  prepare();
}

void Space::prepare() {
  if (ended_) return;
  topic_.prepare(setup_.shards, [this](const client::Result<void>& result) {
    if (!result || !setup_.sharing) return prepared(result);
    stored_id_.recall([this](const client::Result<void>& recalled) {
      const bool may_pass = !recalled && recalled.error().cause == client::Cause::unreachable;
      prepared(may_pass ? recalled : client::Result<void>());
    });
  });
}

void Space::prepared(const client::Result<void>& result) {
  if (ended_) return;
  client::Cluster& cluster = topic_.cluster();
  if (result) {
    host_.info("keeping state in topic=", topic_.name(), " partitions=", topic_.partitions(),
               " replicas=", topic_.replicas());
    if (setup_.sharing) {
      for (const std::string& drawback : topic_.drawbacks()) host_.warn(drawback);
    }
    commit_limit_ = commit_limit(topic_.max_write_bytes());
    report_trouble("");
    cluster.every(std::chrono::seconds(1), [this] { tick(); });
    return setup_.sharing ? join() : take_all();
  }
  const client::Cause cause = result.error().cause;
  const auto waited =
      std::chrono::ceil<std::chrono::milliseconds>(Partition::Clock::now() - started_at_);
  const bool may_pass =
      cause == client::Cause::unreachable || (!opened_ && cause != client::Cause::settings);
  if (!may_pass || (!setup_.sharing && waited >= unshared_open_wait)) {
    return refuse(open_failure(result.error(), topic_.has_other_count()));
  }
  report_trouble(result.error().what);
  cluster.after(cause == client::Cause::unreachable
                    ? std::clamp(waited / 4, shortest_prepare_pause, longest_prepare_pause)
                    : refused_login_pause,
                [this] { prepare(); });
}

void Space::join() {
  report_open(std::nullopt);
  // Every deployment has this space, and one report is enough.
  if (setup_.space == "groups")
    topic_.cluster().every(BrokerPings::tick_time, [this] { report_contacts(); });
  membership_.emplace(
      topic_.cluster(), routes_, MembershipConfig{.group = topic_.name(), .shards = setup_.shards},
      setup_.sharing->own,
      MembershipEvents{
          .assigned = [this](const Table& table) { assigned(table); },
          .refused = [this](const std::string& why) { refuse({MUSTER_INVALID_ARGUMENT, why}); },
          .trouble = [this](const std::string& why) { report_trouble(why); },
          .confirmed =
              [this](Partition::Clock::time_point at) {
                confirmed_at_ = at;
                is_deposed_ = false;
                if (!ended_) shards_.renew(at, table_at_);
              },
          .removed =
              [this] {
                host_.warn(
                    "the coordinator has removed this host from the hosts' group; it keeps the "
                    "shards that no other host takes, and joins again");
              }});
}

void Space::assigned(const Table& table) {
  if (ended_) return;
  std::vector<sdk::Peer> peers;
  std::int32_t own = MUSTER_NO_OWNER;
  for (const Host& host : table.hosts) {
    if (host.id == setup_.sharing->own.id) own = static_cast<std::int32_t>(peers.size());
    peers.push_back(to_peer(host));
  }
  const auto is_own = [own](std::int32_t owner) {
    return owner != MUSTER_NO_OWNER && owner == own;
  };
  has_table_ = table.generation != 0;
  table_at_ = Partition::Clock::now();
  if (has_table_) {
    host_.info("the hosts' group has generation=", table.generation, " hosts=", peers.size(),
               " own_shards=", std::ranges::count_if(table.owners, is_own));
  } else {
    host_.warn("the hosts' group does not admit this host; it gives up its shards and joins again");
  }
  stored_id_.keep(setup_.shards);
  setup_.sharing->events.assigned(setup_.space, table.generation, peers, table.owners);
  for (std::uint32_t shard = 0; shard < setup_.shards; ++shard) {
    shards_.want(shard, shard < table.owners.size() && is_own(table.owners[shard]));
  }
  publish();
}

void Space::take_all() {
  list_members(
      topic_.cluster(), routes_, topic_.name(), unshared_open_wait,
      [this](const client::Result<std::vector<Host>>& members) {
        if (ended_) return;
        if (!members) return refuse(open_failure(members.error()));
        if (!members->empty()) {
          std::string names;
          for (const Host& member : *members)
            names += sdk::text(names.empty() ? "" : ", ", member.address);
          return refuse(
              {MUSTER_UNAVAILABLE,
               sdk::text("hosts are using the topic ", topic_.name(), " (", names,
                         "); stop them first. A host that was killed counts for 6 seconds")});
        }
        for (std::uint32_t shard = 0; shard < setup_.shards; ++shard) shards_.want(shard, true);
      });
}

void Space::tick() {
  if (ended_) return;
  shards_.tick();
  publish();
  topic_.refresh();  // also shows whether any broker responds
  if (!topic_.outage().empty() && setup_.sharing && setup_.log.leases) {
    setup_.sharing->events.cut_off(topic_.outage());
  }
  if (!topic_.exists()) return create_topic_again();
  if (has_table_) {
    stored_id_.keep(setup_.shards);
    stored_ends_.keep(shards_.tenures());
  }
  if (++ticks_ % ticks_per_settings_check == 0) check_settings();
}

void Space::topic_deleted(const std::string& why) {
  if (!membership_) return refuse({MUSTER_CORRUPT, why});
  if (ended_) return;
  host_.error(why, "; this host will write its shards again from its memory, so do not stop it");
  shards_.retake_all(why);
}

// A topic that someone else has made with unsafe settings is used, and the next check reports it.
void Space::create_topic_again() {
  if (std::exchange(is_creating_, true)) return;
  topic_.prepare(setup_.shards, [this](const client::Result<void>& result) {
    is_creating_ = false;
    if (result || result.error().cause == client::Cause::unreachable) return;
    if (!creation_log_.allows(host_.monotonic_us() / 1000)) return;
    host_.error("cannot use the topic ", topic_.name(), " again: ", result.error().what,
                "; correct that or delete the topic, and do not stop the hosts");
  });
}

// Only the host can tell whether others are better off. A store without leases reports nothing, so
// that tests can show what leases prevent.
void Space::report_contacts() {
  if (ended_ || !setup_.log.leases) return;
  const auto unconfirmed = Partition::Clock::now() - confirmed_at_;
  std::uint32_t flags = unconfirmed < group_hearing_time ? MUSTER_CONTACT_HEARS_GROUP : 0;
  if (unconfirmed > setup_.log.lease && (is_deposed_ || shards_.serves_none_of_its_own()))
    flags |= MUSTER_CONTACT_LOST_GROUP;
  setup_.sharing->events.contacts(pings_.tick(topic_.brokers()), flags);
}

// The host goes on serving, since stopping would not keep Kafka from applying the setting.
void Space::check_settings() {
  topic_.check_settings([this](const client::Result<void>& safe) {
    commit_limit_ = commit_limit(topic_.max_write_bytes());
    if (ended_ || (!safe && safe.error().cause != client::Cause::settings)) return;
    const std::string unsafe = safe ? "" : safe.error().what;
    if (std::exchange(unsafe_, unsafe) == unsafe) return;
    shards_.metrics().unsafe_topic.set(safe ? 0 : 1);
    if (!safe) return host_.error(unsafe);
    host_.info("the settings of the topic ", topic_.name(), " are safe again");
    shards_.repair_all("the topic has had unsafe settings");
  });
}

void Space::update(const Host& own) {
  if (!setup_.sharing) return;
  setup_.sharing->own.flags = own.flags;
  setup_.sharing->own.details = own.details;
  if (membership_ && !ended_) membership_->update(own);
}

void Space::unreachable(const std::string& id) {
  if (membership_ && !ended_) membership_->unreachable(id);
}

void Space::close(client::Cluster::Task done) {
  ended_ = true;
  shards_.release_all([this, done = std::move(done)]() mutable {
    membership_ ? membership_->leave(std::move(done)) : done();
  });
}

void Space::report_open(std::optional<sdk::Failure> failure) {
  if (!opened_) return;
  std::exchange(opened_, nullptr)(std::move(failure));
  if (!ended_) report_trouble(trouble_);
}

void Space::refuse(const sdk::Failure& why) {
  if (std::exchange(ended_, true)) return;
  trouble_ = why.what();
  publish();
  for (std::uint32_t shard = 0; shard < setup_.shards; ++shard) {
    if (shards_.serves(shard)) setup_.events.lost({setup_.space, shard});
  }
  shards_.close();
  if (opened_) return report_open(why);
  setup_.sharing ? setup_.sharing->events.refused(why.what()) : host_.error(why.what());
}

// Until `open` has returned, its caller gets the failure instead of the log.
void Space::report_trouble(const std::string& why) {
  trouble_ = why;
  publish();
  if (opened_) return;
  if (why.empty()) {
    if (std::exchange(recovery_due_, false))
      host_.info("the upstream is available for ", topic_.name());
    return;
  }
  if (!trouble_log_.allows(host_.monotonic_us() / 1000)) return;
  recovery_due_ = true;
  host_.warn(membership_ ? "cannot reach the hosts' group " : "cannot reach the topic ",
             topic_.name(), ", and Muster keeps trying: ", why);
}

// A load balancer drops all clients of a host that is not ready, so one shard or one broker is no
// reason. Nor is a hosts' group without a coordinator, since owners keep serving.
void Space::publish() {
  std::string reason = ended_ ? trouble_ : topic_.outage();
  if (!ended_ && setup_.sharing && !has_table_) {
    reason = sdk::text("this host has not joined the hosts' group ", topic_.name(),
                       trouble_.empty() ? "" : ": ", trouble_);
  }
  const std::lock_guard lock(mutex_);
  not_ready_ = std::move(reason);
}

std::string Space::not_ready() const {
  const std::lock_guard lock(mutex_);
  return not_ready_;
}

}  // namespace muster::kafka_store
