// What a member of a streams group makes of the answers it gets, as Kafka's client does.
#include "streams_member.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>

namespace muster::simulation {
namespace {

using protocol::Error;
using Response = protocol::StreamsGroupHeartbeatResponse;

constexpr int stale_topology = 0;
constexpr int shutdown_application = 4;

TaskSet to_set(const std::vector<Response::TaskIds>& ids) {
  TaskSet out;
  for (const auto& of : ids) {
    for (const std::int32_t partition : of.partitions) {
      out.emplace(std::string(of.subtopology_id), partition);
    }
  }
  return out;
}

StreamsMember::Routes to_routes(const std::vector<Response::EndpointToPartitions>& endpoints) {
  StreamsMember::Routes routes;
  for (const auto& at : endpoints) {
    for (const auto& of : at.active_partitions) {
      for (const std::int32_t partition : of.partitions)
        routes[{std::string(of.topic), partition}] += at.user_endpoint.host;
    }
  }
  return routes;
}

}  // namespace

void StreamsMember::on_beat(host::Bytes body, const Sent& sent) {
  is_waiting_ = false;
  const auto answer = protocol::decode<Response>(body, spec_.streams.api_version);
  if (!answer) return around_.host.trace.violated(spec_.id + " got an unreadable answer");
  if (answer->error_code != 0) {
    const std::string why(answer->error_message.value_or(""));
    tell("is answered error " + std::to_string(answer->error_code) + " " + why);
    on_error(answer->error_code, why);
    // Where nobody served the shard, nothing was done.
    if (served_by_) has_missed_answers_ = true;
    return;
  }
  if (answer->member_id != spec_.id) around_.host.trace.violated(spec_.id + " is called otherwise");
  if (!answer->status) return around_.host.trace.violated(spec_.id + " is told no statuses");
  statuses_.clear();
  for (const auto& status : *answer->status) statuses_.insert(status.status_code);
  Answered told{answer->member_epoch, std::nullopt};
  const bool has_all = answer->active_tasks && answer->standby_tasks && answer->warmup_tasks;
  const bool has_any = answer->active_tasks || answer->standby_tasks || answer->warmup_tasks;
  if (has_all != has_any) around_.host.trace.violated(spec_.id + " is told some of its tasks");
  if (has_all) {
    told.assigned = {to_set(*answer->active_tasks), to_set(*answer->standby_tasks),
                     to_set(*answer->warmup_tasks)};
  }
  report_interval_ms_ = answer->task_offset_interval_ms;
  acceptable_lag_ = answer->acceptable_recovery_lag;
  if (answer->partitions_by_user_endpoint)
    routes_ = to_routes(*answer->partitions_by_user_endpoint);
  endpoint_epoch_ = answer->endpoint_information_epoch;
  next_at_ = now() + answer->heartbeat_interval_ms;
  on_success(told, sent);
  if (statuses_.contains(shutdown_application)) leave(false);
}

void StreamsMember::on_success(const Answered& answer, const Sent& sent) {
  std::string told = "is at " + std::to_string(answer.epoch);
  for (const int status : statuses_) told += " status " + std::to_string(status);
  tell(told + (answer.assigned ? " assigned " + answer.assigned->text() : ""));
  if (answer.epoch < highest_epoch_) {
    around_.host.trace.violated(spec_.id + " fell back from epoch " +
                                std::to_string(highest_epoch_));
  }
  if (epoch_ == join_epoch) {
    if (!answer.assigned) around_.host.trace.violated(spec_.id + " joined without an assignment");
    if (!statuses_.contains(stale_topology)) app_.accepted(spec_.streams.topology_epoch);
  }
  highest_epoch_ = epoch_ = answer.epoch;
  has_missed_answers_ = false;
  const std::int64_t since = counts_from(unsure_since_.value_or(sent.at));
  // After a lost response, heartbeats extend the session by at most the rebalance timeout.
  last_good_sent_at_ = std::min(counts_from(sent.at), since + spec_.rebalance_timeout_ms);
  unsure_since_.reset();
  // What it said it has was all that it may keep: the coordinator waits no longer.
  if (sent.told && !sent.was_gaining && assigned_.includes(*sent.told)) revoking_since_.reset();
  if (answer.assigned) take(*answer.assigned);
  if (!assigned_.includes(is_gaining_ ? *pending_ : tasks_) && !revoking_since_)
    revoking_since_ = since;
}

void StreamsMember::take(const OwnedTasks& assigned) {
  assigned_ = assigned;
  if (is_gaining_) return;
  if (assigned == tasks_) {
    pending_.reset();
    return;
  }
  const bool must_revoke = !assigned.includes(tasks_);
  if (!pending_) {
    revoked_at_ = now() + (must_revoke ? time_to_revoke() : time_to_gain());
    is_gaining_ = !must_revoke && revoked_at_ > now();
  }
  pending_ = assigned;
  if (!must_revoke && !is_gaining_) finish_revocation();
}

void StreamsMember::rejoin() {
  lose_membership();
  own_tasks({});
  assigned_ = {};
  is_gaining_ = false;
  pending_.reset();
  revoking_since_.reset();
  unsure_since_.reset();
  epoch_ = join_epoch;
  highest_epoch_ = 0;
  sends_everything_ = true;
  retry_in(around_.random.between(0, 200));
}

void StreamsMember::die(const std::string& why) {
  tell("dies: " + why);
  own_tasks({});
  end();
  around_.died(spec_);
}

void StreamsMember::on_error(std::int16_t code, std::string_view why) {
  sends_everything_ = true;
  if (is_failure(code)) return;
  const auto error = static_cast<Error>(code);
  const bool is_sure_member = is_joined() && is_sure() && !spec_.instance;
  switch (error) {
    case Error::unknown_member_id:
      // A switch of the topology makes instances join again, but only those without tasks.
      if (is_sure_member && (app_.newest() == 0 || tasks_ != OwnedTasks{}))
        around_.host.trace.violated(spec_.id + " is forgotten while it beats");
      return rejoin();
    case Error::fenced_member_epoch:
      if (is_sure_member && !has_missed_answers_) {
        around_.host.trace.violated(spec_.id + " is fenced at the epoch it was told");
      }
      return rejoin();
    case Error::unreleased_instance_id: return retry_in(around_.random.between(500, 5000));
    case Error::fenced_instance_id: return die("another has its instance id");
    case Error::streams_topology_fenced:
      if (is_stale()) return die("its topology is too old");
      break;
    case Error::streams_invalid_topology:
      if (app_.newest() > 0 && why.contains(" cannot run, ")) return die(std::string(why));
      if (const auto stale = app_.stale_changelog(spec_.streams.topology_epoch);
          stale && why.contains(" would restore a store from " + *stale + ",")) {
        around_.host.trace.count("a stale changelog is refused");
        app_.refused_for_changelog(spec_.streams.topology_epoch);
        return die(std::string(why));
      }
      break;
    case Error::invalid_request:
      // It owns a task whose topic is another now.
      if (why.starts_with("Task ") || why.starts_with("Subtopology ")) return die(std::string(why));
      break;
    default: break;
  }
  around_.host.trace.violated(spec_.id + " is refused with error " + std::to_string(code) + " " +
                              std::string(why));
}

}  // namespace muster::simulation
