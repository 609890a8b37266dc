// The order of events of a run.
#include "world.hpp"

#include "runtime/offload.hpp"

#include <algorithm>

namespace muster::simulation {
namespace {

constexpr int rounds = 2;
constexpr int chaos_steps = 2000;
constexpr std::int64_t longest_lie_ms = 20000;
constexpr int assignor_faults_a_run = 7;

bool is_steered_seed(std::uint64_t seed) { return seed % 4 == 2; }

host::OffloadJob* assignor_job(const std::shared_ptr<host::Job>& job) {
  auto* const offload = dynamic_cast<host::OffloadJob*>(job.get());
  return offload != nullptr && offload->lane().assignor != nullptr ? offload : nullptr;
}

}  // namespace

SimSettings World::settings_of(std::uint64_t seed, Hosts hosts) {
  Random random(seed + 1);
  SimSettings settings;
  settings.seed = seed;
  settings.shards = static_cast<std::uint32_t>(random.between(1, hosts == Hosts::one ? 3 : 5));
  settings.assignor_wait_ms = random.chance(200) ? 0 : 250;
  settings.assignment_interval_ms = random.chance(300) ? 0 : 1000;
  settings.initial_delay_ms = random.chance(500) ? 0 : 3000;
  settings.adapts_timing = seed % 25 == 7;  // Such a run has twenty times the heartbeats.
  // A group gets a new epoch when a refresh drops a deleted topic from a regular expression's
  // matches, and a load brings that refresh forward. With this interval it is done before the
  // rolling restart, in which no epoch may change, and before the checks of steered groups.
  if (hosts != Hosts::one || is_steered_seed(seed)) {
    settings.values = {number("group.consumer.regex.refresh.interval.ms", 60'000)};
  }
  host::ConfiguredValue& replace = settings.values.emplace_back();
  replace.name = "group.streams.topology.replace";
  replace.kind = host::ValueKind::string;
  replace.text = "rolling";
  return settings;
}

World::World(std::uint64_t seed, Populace populace, bool is_loud, Hosts hosts)
    : random_(seed),
      deployment_(deploy(settings_of(seed, hosts), hosts, random_)),
      around_{host_,
              network_,
              topics_,
              ledger_,
              random_,
              [this](const Member& of, const TopicPartition& one) { return rival(of, one); },
              [this](const MemberSpec& spec) { come_back(spec); }},
      populace_(populace) {
  host_.trace.is_loud = is_loud;
  connect_observer();
  has_steering_ = is_steered_seed(seed);
  has_swaps_ = random_.chance(500);
  has_slow_assignors_ = random_.chance(600);
  faults_left_ = random_.chance(500) ? assignor_faults_a_run : 0;
  make_groups();
  topics_.put("apples", static_cast<std::uint32_t>(random_.between(1, 6)));
  topics_.put("pears", static_cast<std::uint32_t>(random_.between(1, 6)));
  mend_topics();
  set_faults();
}

void World::connect_observer() {
  observer_ = network_.connect("observer", [this] { connect_observer(); });
}

void World::make_groups() {
  for (const char* group : {"g0", "g1", "g2"}) {
    if (populace_ == Populace::streams && random_.chance(850)) {
      apps_.try_emplace(group, group, random_.below(StreamsApp::shapes));
      continue;
    }
    GroupView& view = groups_[group];
    if (!random_.chance(500)) continue;
    view.classic = random_.chance(500) ? Speaks::classic_eager : Speaks::classic_cooperative;
  }
}

void World::set_faults() {
  host_.on_every_host([this](SimHost& host) { set_faults(host); });
}

void World::set_faults(SimHost& host) {
  host.broker.logs = [this](const muster_request& request, const muster_answer* answer) {
    const host::Buffer body = list_changelog_offsets(request);
    answer->body(answer->self, {body.data(), body.size()});
  };
  host.store.at_once = [this] { return random_.chance(is_chaos_ ? 300 : 1000); };
  host.store.load_fails = [this] { return is_chaos_ && random_.chance(250); };
  host.store.lost_while_loading = [this] { return is_chaos_ && random_.chance(100); };
  const auto next_fault = [this] {
    if (!is_chaos_ || faults_left_ == 0 || !random_.chance(150)) return AssignorFault::none;
    --faults_left_;
    host_.trace.add("an assignor goes wrong");
    return static_cast<AssignorFault>(1 + random_.below(assignor_faults - 1));
  };
  for (const char* name : {"uniform", "range"}) host.assignor(name).next_fault = next_fault;
  for (const char* name : {"sticky", "rack-aware"}) {
    host.task_assignor(name).next_fault = next_fault;
  }
}

std::string World::run() {
  for (int round = 0; round < rounds && !failed(); ++round) {
    is_chaos_ = true;
    host_.start_chaos();
    for (int i = 0; i < chaos_steps && !failed(); ++i) step();
    calm_down();
    quiet(quiet_ms);
    if (has_steering_) check_and_end_steering();
    if (has_steering_) check_live_reset();
    wait_for_warmups();
    if (!failed()) check_converged();
    if (!failed()) check_reload();
  }
  if (host_.has_several_hosts() && !failed()) check_rolling_restart();
  if (!failed()) host_.check_end();
  return host_.trace.violation();
}

void World::step() {
  host_.step();
  const std::size_t kind = random_.below(100);
  if (kind < 8 && is_chaos_) {
    happen();
  } else if (kind < 14) {
    pass_time();
  } else if (!(kind < 45 ? network_.step(random_) : kind < 75 ? step_host() : step_member())) {
    if (!network_.step(random_) && !step_host() && !step_member()) pass_time();
  }
  if (around_.ownership_changes != checked_changes_) check_owners();
  host_.check_ownership();
}

bool World::step_host() {
  const std::vector<SimHost*>& hosts = host_.running();
  const std::size_t first = hosts.size() > 1 ? random_.below(hosts.size()) : 0;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (step_host(*hosts[(first + i) % hosts.size()])) return true;
  }
  return false;
}

bool World::step_host(SimHost& host) {
  const std::size_t kind = random_.below(3);
  if (kind == 0 && !host.executor.posted.empty()) {
    host.executor.run_posted();
    return true;
  }
  if (host.broker.is_asked() && random_.chance(300)) return create_topics(host);
  const bool moved = kind == 1 ? run_job(host, true) || acknowledge(host)
                               : acknowledge(host) || run_job(host, true);
  return moved || (host.broker.is_asked() && create_topics(host));
}

// Any job that is there; an assignor's may be left lying for a while, or for good.
bool World::run_job(SimHost& host, bool patiently) {
  auto& jobs = host.executor.jobs;
  if (is_chaos_ && !host.executor.hung.empty() && random_.chance(300)) {
    const auto late = host.executor.hung.back();
    host.executor.hung.pop_back();
    late->run();
    return true;
  }
  if (jobs.empty()) return false;
  const std::size_t index = random_.below(jobs.size());
  const bool may_lie = patiently && is_chaos_ && has_slow_assignors_;
  host::OffloadJob* const assignor = assignor_job(jobs[index]);
  if (may_lie && assignor != nullptr && !random_.chance(50)) {
    const auto [since, is_fresh] = lying_since_.try_emplace(jobs[index], host_.clock.now_ms);
    // Slow is who has a worker; the others wait for one.
    if (is_fresh && random_.chance(500)) assignor->take();
    if (host_.clock.now_ms - since->second < longest_lie_ms) return false;
    if (faults_left_ > 0 && random_.chance(500)) {
      --faults_left_;
      lying_since_[jobs[index]] = host_.clock.now_ms;
      return false;
    }
  }
  lying_since_.erase(jobs[index]);
  host.executor.run_job(index);
  return true;
}

bool World::acknowledge(SimHost& host) {
  const auto first = static_cast<std::uint32_t>(random_.below(host.store.shards()));
  for (std::uint32_t i = 0; i < host.store.shards(); ++i) {
    const std::uint32_t shard = (first + i) % host.store.shards();
    if (!host.store.has_waiting(shard)) continue;
    host.store.acknowledge(shard);
    return true;
  }
  return false;
}

// What the broker was asked for longest ago, unless it cannot now.
bool World::create_topics(SimHost& host) {
  if (is_chaos_ && random_.chance(250)) {
    host_.trace.add("topics cannot be created");
    host.broker.answer(protocol::Error::request_timed_out);
    return true;
  }
  for (const auto& [name, partitions] : host.broker.wanted()) {
    if (topics_.all().contains(name)) continue;
    topics_.put(name, static_cast<std::uint32_t>(partitions));
  }
  host.broker.answer(protocol::Error::none);
  return true;
}

bool World::step_member() {
  bring_back();
  if (members_.empty()) return false;
  const std::size_t first = random_.below(members_.size());
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if (members_[(first + i) % members_.size()]->step()) return true;
  }
  return false;
}

void World::pass_time() {
  const std::size_t kind = random_.below(10);
  host_.pass(kind < 6   ? random_.between(1, 50)
             : kind < 9 ? random_.between(50, 1000)
                        : random_.between(1000, 6000));
}

std::int64_t World::next_due() const {
  std::int64_t due = INT64_MAX;
  for (const auto& member : members_) due = std::min(due, member->next_due());
  for (const Return& back : returns_) due = std::min(due, back.at);
  return std::min(due, host_.next_due());
}

// Faults stop; what was away comes back.
void World::calm_down() {
  is_chaos_ = false;
  host_.trace.add("calm");
  lying_since_.clear();
  host_.calm_down();
  for (const auto& member : members_) member->wake_up();
  mend_topics();
  roll_instances();
}

void World::quiet(std::int64_t for_ms) {
  const std::int64_t until = host_.clock.now_ms + for_ms;
  while (!failed()) {
    const bool moved = random_.below(2) == 0
                           ? network_.step(random_) || step_host() || step_member()
                           : step_member() || step_host() || network_.step(random_);
    if (around_.ownership_changes != checked_changes_) check_owners();
    if (moved || host_.step() || host_.has_posted()) continue;
    if (host_.clock.now_ms >= until) return;
    const std::int64_t next = std::min(next_due(), until);
    host_.pass(std::max<std::int64_t>(next - host_.clock.now_ms, 0));
  }
}

}  // namespace muster::simulation
