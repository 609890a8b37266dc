#include "share_world.hpp"

#include <muster/protocol/messages/incremental_alter_configs_request.hpp>

namespace muster::simulation {
namespace {

constexpr int share_chaos_steps = 1000;
constexpr int work_rounds_max = 2000;
constexpr std::uint32_t shard = 0;
constexpr const char* letter_topic = "dlq.jobs";

QueueRules any_rules(Random& random) {
  return {.partitions = static_cast<std::int32_t>(random.between(1, 3)),
          .lock_duration_ms = random.between(1000, 15000),
          .delivery_count_limit = random.between(2, 7),
          .max_record_locks = 100,
          .has_dead_letters = random.chance(400)};
}

SimSettings settings_of(std::uint64_t seed, const QueueRules& rules, Random& random) {
  SimSettings settings{.seed = seed, .shards = 1};
  settings.values = {
      number("group.share.min.record.lock.duration.ms", 1000),
      number("group.share.record.lock.duration.ms", rules.lock_duration_ms),
      number("group.share.delivery.count.limit", rules.delivery_count_limit),
      number("group.share.partition.max.record.locks", rules.max_record_locks),
      number("share.coordinator.snapshot.update.records.per.snapshot", random.between(0, 20))};
  return settings;
}

}  // namespace

ShareWorld::ShareWorld(std::uint64_t seed, bool is_loud, Hosts hosts)
    : random_(seed),
      rules_(any_rules(random_)),
      deployment_(deploy(settings_of(seed, rules_, random_), hosts, random_, Pace::lockstep)) {
  host_.trace.is_loud = is_loud;
  has_crashes_ = random_.chance(750);
  const auto call = [this](const muster_request& request, const muster_answer* answer) {
    calls_[++last_call_] = answer;
    const testing::Buffer body(request.body.data, request.body.data + request.body.size);
    broker_.take({last_call_, true, request.api_key, request.version, body}, host_.clock.now_ms);
  };
  host_.on_every_host([call](SimHost& host) { host.broker.logs = call; });
  make_topics();
  configure_group();
  for (std::int64_t left = random_.between(1, 5); left > 0; --left) {
    members_.emplace_back("m" + std::to_string(left),
                          ShareMember::Around{network_, host_.trace, random_, model_, rules_});
  }
}

// The host waits for these with memory of its own.
ShareWorld::~ShareWorld() {
  host_.stop();
  for (const auto& [id, answer] : calls_) answer->body(answer->self, {});
}

void ShareWorld::make_topics() {
  topics_.put(queue_topic, {.partitions = static_cast<std::uint32_t>(rules_.partitions)});
  for (std::int32_t i = 0; i < rules_.partitions; ++i) broker_.log(queue_topic, i);
  broker_.letters.add(letter_topic, 1, {});
  const muster_metadata_view* view = topics_.view();
  for (const muster_topic_change& change : topics_.take_changes()) {
    const muster_topic* topic = view->by_name(view->self, change.name);
    host_.on_every_host([topic, change](SimHost& host) {
      host.tell(topic, {topic->name, change.id, change.what});
    });
  }
}

void ShareWorld::configure_group() {
  protocol::IncrementalAlterConfigsRequest request;
  auto& group = request.resources.emplace_back();
  group.resource_type = 32;
  group.resource_name = queue_group;
  group.configs.push_back({"share.auto.offset.reset", 0, "earliest"});
  if (random_.chance(500)) {
    group.configs.push_back({"share.assignor.name", 0, "pooled"});
    group.configs.push_back(
        {"share.assignor.pooled.max.partitions", 0, random_.chance(500) ? "1" : "32"});
  }
  if (rules_.has_dead_letters) {
    group.configs.push_back({"errors.deadletterqueue.topic.name", 0, letter_topic});
    group.configs.push_back(
        {"errors.deadletterqueue.copy.record.enable", 0, random_.chance(500) ? "true" : "false"});
  }
  network_.ask(network_.connect("admin"), request, 1, [](host::Bytes) {});
  rest();
}

std::string ShareWorld::run() {
  for (int i = 0; i < share_chaos_steps && !failed(); ++i) {
    step();
    carry();
  }
  if (!failed()) finish_work();
  if (!failed()) host_.check_end();
  return host_.trace.violation();
}

void ShareWorld::step() {
  ShareMember& member = members_[random_.below(members_.size())];
  const std::size_t kind = random_.below(1000);
  if (kind < 350) return member.do_anything();
  if (kind < 430) return member.heartbeat();
  if (kind < 434) return member.leave();
  if (kind < 444) return member.reconnect();
  if (kind < 500) return produce();
  if (kind < 570) return pass(random_.between(1, random_.chance(100) ? 12000 : 600));
  if (kind < 620) return rest();
  if (kind < 626 && has_crashes_) return crash();
  if (kind < 632 && host_.has_several_hosts()) return disturb();
  if (kind >= 996) {
    return host_.on_every_host([](SimHost& host) {
      for (const char* name : {"simple", "pooled"}) host.replace_assignor(name);
    });
  }
  kind < 780 ? commit() : answer_call();
}

void ShareWorld::produce() {
  const auto partition = static_cast<std::int32_t>(random_.between(0, rules_.partitions - 1));
  const auto records = static_cast<int>(random_.between(1, random_.chance(200) ? 60 : 8));
  const std::int64_t first = broker_.produce(queue_topic, partition, {.records = records});
  for (int i = 0; i < records; ++i) model_.produce({partition, first + i});
}

// The broker is never so slow that the host gives a call up.
void ShareWorld::pass(std::int64_t ms) {
  if (broker_.next_due_ms().value_or(INT64_MAX) < host_.clock.now_ms - 5000) rest();
  // Nor the store so slow that the shard puts requests off.
  if (ms > 600 || host_.clock.now_ms - committed_at_ms_ > 3000) commit();
  model_.pass_to(host_.clock.now_ms + ms);
  host_.pass(ms);
}

void ShareWorld::crash() {
  const bool has_landed = random_.chance(500);
  const bool was_writing = store().has_waiting(shard);
  host_.trace.add(!was_writing ? "crash"
                  : has_landed ? "crash, writes land"
                               : "crash, writes lost");
  if (has_landed) model_.make_durable();
  model_.crash();
  if (was_writing && !has_landed && random_.chance(500)) store().fail(shard, false);
  host_.reload(shard, has_landed ? SIZE_MAX : 0);
  model_.make_durable();
  wait_for_hosts();
}

// The fault spares the owner, so all that the model sees of it is that members lose connections.
void ShareWorld::disturb() {
  host_.inject_fault();
  wait_for_hosts();
}

// The model cannot follow a request that waits for a link.
void ShareWorld::wait_for_hosts() {
  if (!host_.has_several_hosts()) return;
  for (int round = 0; carry(), !failed() && !host_.is_connected(); ++round) {
    if (round == 100) return host_.trace.violated("the hosts do not connect");
    pass(50);
  }
}

FaultStore& ShareWorld::store() { return host_.owner_of(shard).store; }

// All that needs neither time, the store nor the broker.
void ShareWorld::carry() {
  do {
    for (SimHost* host : host_.running()) {
      host->executor.wake_due(host_.clock.now_ms);
      host->executor.settle();
    }
  } while (host_.step() || network_.step(random_));
}

bool ShareWorld::commit() {
  committed_at_ms_ = host_.clock.now_ms;
  if (!store().has_waiting(shard)) return false;
  model_.make_durable();
  while (store().has_waiting(shard)) store().acknowledge(shard);
  return true;
}

// Not while a commit is open: what is acquired would be known to the model only after it.
bool ShareWorld::answer_call() {
  if (store().has_waiting(shard) || broker_.pending.empty()) return false;
  std::swap(broker_.pending.front(), broker_.pending[random_.below(broker_.pending.size())]);
  const auto answered = broker_.answer(host_.clock.now_ms);
  if (!answered) return false;
  for (const std::string& letter : broker_.letters.take()) {
    host_.trace.add("dead letter " + letter);
    const std::size_t at = letter.find('@');
    model_.dead_letter(
        {std::stoi(letter.substr(letter.rfind(':', at) + 1)), std::stoll(letter.substr(at + 1))});
  }
  const muster_answer* answer = calls_.extract(answered->first).mapped();
  answer->body(answer->self, {answered->second.data(), answered->second.size()});
  return true;
}

// Until nothing moves without time passing. Who still waits then has nothing to get.
void ShareWorld::rest() {
  do {
    carry();
  } while (!failed() && (commit() || answer_call()));
  for (const ShareMember& member : members_) {
    if (member.waits() && model_.has_work_for(member.id())) {
      host_.trace.violated(member.id() + " waits beside records that it could have");
    }
  }
}

void ShareWorld::finish_work() {
  host_.trace.add("calm");
  for (int round = 0; !model_.is_all_settled() && !failed(); ++round) {
    if (round == work_rounds_max) return host_.trace.violated("records are left that nobody gets");
    for (ShareMember& member : members_) {
      member.heartbeat();
      member.work();
      rest();
    }
    pass(200);
  }
  rest();
  model_.check_dead_letters();
}

}  // namespace muster::simulation
