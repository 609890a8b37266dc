// What a member of a streams group sends, and when.
#include "streams_member.hpp"

#include <algorithm>

namespace muster::simulation {
namespace {

using Request = protocol::StreamsGroupHeartbeatRequest;

constexpr std::int64_t restored_per_ms = 5;

std::vector<Request::TaskIds> to_ids(const TaskSet& tasks) {
  std::vector<Request::TaskIds> out;
  for (const auto& [subtopology, partition] : tasks) {
    if (out.empty() || out.back().subtopology_id != subtopology) {
      out.emplace_back().subtopology_id = subtopology;
    }
    out.back().partitions.push_back(partition);
  }
  return out;
}

std::string list(const char* role, const TaskSet& tasks) {
  std::string out;
  for (const auto& [subtopology, partition] : tasks) {
    out +=
        std::string(out.empty() ? "" : " ") + role + subtopology + "_" + std::to_string(partition);
  }
  return out;
}

}  // namespace

bool OwnedTasks::includes(const OwnedTasks& other) const {
  return std::ranges::includes(active, other.active) &&
         std::ranges::includes(standby, other.standby) &&
         std::ranges::includes(warmup, other.warmup);
}

std::string OwnedTasks::text() const {
  return "{" + list("", active) + " | " + list("S", standby) + " | " + list("W", warmup) + "}";
}

std::int64_t StreamsMember::sure_until() const {
  std::int64_t until = last_good_sent_at_ + session_timeout_ms;
  for (const auto& since : {unsure_since_, revoking_since_}) {
    if (since) until = std::min(until, *since + spec_.rebalance_timeout_ms);
  }
  return until;
}

void StreamsMember::on_new_connection() {
  sends_everything_ = true;
  if (std::exchange(is_waiting_, false)) has_missed_answers_ = true;
}

void StreamsMember::own_tasks(OwnedTasks tasks) {
  if (tasks == tasks_) return;
  restore();
  tasks_ = std::move(tasks);
  ++around_.ownership_changes;
  tell("has " + tasks_.text());
  Partitions inputs;
  for (const Task& task : tasks_.active) {
    inputs.merge(app_.inputs(task, spec_.streams.topology_epoch, around_.topics));
  }
  own(std::move(inputs));
}

// Gives up what it must, then takes what is new, then says so.
void StreamsMember::finish_revocation() {
  own_tasks(*std::exchange(pending_, std::nullopt));
  tells_owned_ = true;
  next_at_ = now();
  if (std::exchange(is_gaining_, false)) take(assigned_);
}

StreamsMember::Request StreamsMember::basic_request() const {
  Request message;
  message.group_id = spec_.group;
  message.member_id = spec_.id;
  message.member_epoch = epoch_;
  message.instance_id = spec_.instance;
  message.endpoint_information_epoch = endpoint_epoch_;
  return message;
}

// What only who joins has to say.
void StreamsMember::introduce(Request& message) const {
  const StreamsSpec& spec = spec_.streams;
  message.rebalance_timeout_ms = spec_.rebalance_timeout_ms;
  message.topology = app_.topology(spec.topology_epoch);
  message.process_id = spec.process;
  message.client_tags.emplace();
  if (!spec.zone.empty()) message.client_tags->push_back({"zone", spec.zone});
  if (!spec.has_endpoint) return;
  auto& endpoint = message.user_endpoint.emplace();
  endpoint.host = spec.process;
  endpoint.port = 8080;
}

void StreamsMember::restore() {
  const std::int64_t records = (now() - std::exchange(restored_at_, now())) * restored_per_ms;
  for (const TaskSet* role : {&tasks_.active, &tasks_.standby, &tasks_.warmup}) {
    for (const Task& task : *role) {
      std::int64_t& offset = restored_[task];
      offset = std::min(offset + records, StreamsApp::changelog_size(task.second));
    }
  }
}

// The client leaves out running tasks, and sends a list only if it has changed. It knows an end
// only while it restores, and only with a record from each changelog; odd tasks have an empty one.
void StreamsMember::report_offsets(Request& message) {
  restore();
  Offsets offsets = restored_;
  std::erase_if(offsets, [&](const auto& one) { return tasks_.active.contains(one.first); });
  Offsets ends;
  bool is_due = message.active_tasks || now() >= reported_at_ + report_interval_ms_;
  for (const auto& [task, offset] : offsets) {
    if (!tasks_.standby.contains(task) && !tasks_.warmup.contains(task)) continue;
    ends[task] =
        offset == 0 || task.second % 2 == 1 ? INT64_MAX : StreamsApp::changelog_size(task.second);
    is_due = is_due || (tasks_.warmup.contains(task) && ends[task] - offset <= acceptable_lag_);
  }
  if (!is_due) return;
  const auto send = [&](const Offsets& newest, std::optional<Offsets>& sent, auto& field) {
    if (sent == newest && !sends_everything_) return;
    field.emplace();
    for (const auto& [task, offset] : sent.emplace(newest))
      field->push_back({task.first, task.second, offset});
    reported_at_ = now();
  };
  send(offsets, sent_offsets_, message.task_offsets);
  send(ends, sent_ends_, message.task_end_offsets);
}

void StreamsMember::act() {
  Request message = basic_request();
  const bool joins = epoch_ == join_epoch;
  if (joins) introduce(message);
  Sent sent{now(), std::nullopt, is_gaining_};
  // A late heartbeat from a closed connection can take new tasks, which only a list reveals.
  if (joins || sends_everything_ || tells_owned_ || !is_in_order()) {
    message.active_tasks = to_ids(tasks_.active);
    message.standby_tasks = to_ids(tasks_.standby);
    message.warmup_tasks = to_ids(tasks_.warmup);
    sent.told = tasks_;
  }
  if (spec_.streams.api_version >= 1) report_offsets(message);
  message.shutdown_application = shuts_down_;
  sends_everything_ = tells_owned_ = false;
  if (!unsure_since_) unsure_since_ = now();
  is_waiting_ = true;
  tell("beats at " + std::to_string(epoch_) + (sent.told ? " having " + sent.told->text() : "") +
       (message.task_offsets ? " with offsets" : ""));
  ask(message, spec_.streams.api_version, [this, sent](host::Bytes body) { on_beat(body, sent); });
}

void StreamsMember::shut_application_down() {
  if (epoch_ == join_epoch) return;
  tell("shuts the application down");
  shuts_down_ = true;
  next_at_ = now();
}

// Its tasks are free at once, whether or not anybody hears of it.
void StreamsMember::leave(bool comes_back) {
  own_tasks({});
  end();
  if (epoch_ == join_epoch && !sent_at_) return;
  tell(comes_back ? "leaves for a while" : "leaves");
  Request message = basic_request();
  message.member_epoch = comes_back ? static_leave_epoch : leave_epoch;
  tell_host(message, spec_.streams.api_version);
}

}  // namespace muster::simulation
