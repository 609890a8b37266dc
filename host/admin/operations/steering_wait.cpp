#include "admin/operations/steering_wait.hpp"

#include "admin/operations/client.hpp"
#include "admin/operations/interrupts.hpp"
#include "admin/operations/poll_pause.hpp"
#include "admin/operations/shell_word.hpp"

#include <base/clauses.hpp>
#include <base/first_few.hpp>

#include <algorithm>
#include <functional>
#include <utility>

namespace muster::host {
namespace steering_wait {
namespace {

using Clock = std::chrono::steady_clock;
using Request = protocol::SteerGroupRequest;
using State = protocol::GroupSteering;

constexpr std::chrono::milliseconds poll_interval{50};
constexpr std::chrono::seconds write_patience{15};

// Reads what `order` waits for, at least once, until `is_done` or the deadline. `is_done` gets null
// after a failure.
Outcome<SteeringReport> poll(Client& client, Request order, Clock::time_point deadline,
                             const std::function<bool(const SteeringReport*)>& is_done) {
  order.awaits = std::exchange(order.action, static_cast<std::int8_t>(SteerAction::describe));
  auto began = Clock::now();
  auto report = send_steering(client, order);
  while (!is_done(report ? &*report : nullptr) && Clock::now() < deadline) {
    const bool is_cut_off = !report && report.error().kafka_error == 0;
    if (is_cut_off && !client.is_remote()) break;  // The host is stopping.
    // A failure has cost the host nothing, however long it took.
    pause_after_poll(report ? began : Clock::now(), poll_interval, deadline);
    began = Clock::now();
    if (!is_cut_off || client.reconnect()) report = send_steering(client, order);
  }
  return report;
}

bool is_in_force(const Request& order, const State& state) {
  if (order.action == static_cast<std::int8_t>(SteerAction::drain)) {
    return std::ranges::count(state.drains, order.member, &State::Drain::pattern) != 0;
  }
  if (order.partitions.empty()) return state.pauses_all && state.topics.empty();
  return std::ranges::all_of(order.partitions, [&](const Request::Partition& one) {
    const auto topic = std::ranges::find(state.topics, one.topic, &State::PausedTopic::name);
    return is_paused(state, one.topic, one.index) &&
           (one.index >= 0 || topic == state.topics.end() || topic->exceptions.empty());
  });
}

// What to do about the first member that is waited for; empty if there is none.
std::string remedy(const SteeringReport& report) {
  if (report.members.empty() || report.members.front().holds == 0) return {};
  const SteeringReport::Member& member = report.members.front();
  if (!member.spared_for.empty()) return ". Start another member, or add --force";
  return ". If the member hangs or has died, stop it and run `" +
         group_command_line("remove-member", {report.id, member.id}) + "`";
}

std::string warning_of_removed(const SteeringReport& report) {
  constexpr std::size_t most_named = 20;
  if (report.removed.empty()) return {};
  std::vector<std::string> names;
  names.reserve(report.removed.size());
  for (const SteeringReport::RemovedMember& one : report.removed) {
    names.push_back(one.id + " (" + one.client_id + " at " + one.client_host + ": " + one.cause +
                    ")");
  }
  return "these members were removed before they had given up their partitions, and may still be "
         "reading them unless they have stopped: " +
         base::first_few(names, most_named);
}

std::unexpected<Failure> open_outcome(Failure failure) {
  failure.what += "; the reset may still finish or be undone, as `muster group history` will show";
  return std::unexpected(std::move(failure));
}

Request about_reset(std::string_view group, SteerAction action) {
  Request request;
  request.group_id = group;
  request.action = static_cast<std::int8_t>(action);
  return request;
}

bool has_ended(const SteeringReport* report, std::int64_t id) {
  return report != nullptr && (report->state.reset_id != id || !has_reset(report->state));
}

}  // namespace
}  // namespace steering_wait

Outcome<void> await_order(Client& client, const SteerOrder& order, SteeringReport& report,
                          std::chrono::steady_clock::time_point deadline) {
  namespace wait = steering_wait;
  const SteeringReport begun = report;
  const auto request = steer_request(begun.id, order);
  if (!request) return std::unexpected(request.error());
  auto last = wait::poll(client, *request, deadline, [&](const SteeringReport* now) {
    return now != nullptr && (now->is_carried_out() || !wait::is_in_force(*request, now->state));
  });
  report.has_failed = true;
  if (!last) return std::unexpected(last.error());
  report = std::move(*last);
  report.changed = begun.changed;
  report.takes_over = begun.takes_over;
  report.unread = begun.unread;
  report.notes = begun.notes;
  report.warning = begun.warning;
  base::add_clause(report.warning, wait::warning_of_removed(report));
  std::string why = "the wait for group '" + report.id + "' has ";
  if (wait::is_in_force(*request, report.state)) {
    if (report.is_carried_out()) return {};
    const std::string remedy = wait::remedy(report);
    why += remedy.empty() ? "timed out: its assignor has not produced a new assignment"
                          : "timed out: member " + report.members.front().text() + remedy;
  } else if (order.action == SteerAction::pause) {
    why += "failed: the pause was ended before the members had given up the partitions";
  } else {
    // A drain also ends because its members have left. A replacement of one has work again.
    if (matches_nobody(client, *request)) return {};
    why +=
        "failed: the drain has run out or was cancelled, or a member was replaced, before the "
        "partitions were given up";
  }
  report.has_failed = true;
  return std::unexpected(Failure{why});
}

Outcome<SteeringReport> run_live_reset(Client& client, const protocol::SteerGroupRequest& request) {
  namespace wait = steering_wait;
  std::optional<InterruptGuard> guard;
  if (client.is_remote()) guard.emplace();
  const auto begun = send_steering(client, request);
  if (!begun) {
    const auto error = static_cast<Error>(begun.error().kafka_error);
    const bool is_open = error == Error::none || error == Error::coordinator_not_available ||
                         error == Error::not_coordinator || error == Error::request_timed_out;
    return is_open ? wait::open_outcome(begun.error()) : std::unexpected(begun.error());
  }
  const std::int64_t id = begun->state.reset_id;
  std::string remedy = wait::remedy(*begun);
  const auto timeout = wait::Clock::now() + std::chrono::milliseconds(request.duration_ms);
  auto ended = wait::poll(client, wait::about_reset(begun->id, SteerAction::reset),
                          timeout + wait::write_patience, [&](const SteeringReport* now) {
                            if (wait::has_ended(now, id)) return true;
                            if (now != nullptr) remedy = wait::remedy(*now);
                            return InterruptGuard::has_caught();
                          });
  if (InterruptGuard::has_caught()) {
    ended = cancel_live_reset(client, begun->id, false, id);
    if (!ended) ended = read_steering(client, begun->id);  // It may have been too late.
  }
  if (!ended) return wait::open_outcome(ended.error());
  const protocol::GroupSteering& state = ended->state;
  if (state.last_reset_id == id) return ended;
  const bool skips = request.action == static_cast<std::int8_t>(SteerAction::skip);
  if (state.reset_id != id || has_reset(state)) {
    return wait::open_outcome({"cannot confirm the reset of group '" + begun->id + "'"});
  }
  return std::unexpected(Failure{
      std::string(skips ? "cannot skip a record for" : "cannot reset the offsets of") + " group '" +
      begun->id + "': " + std::string(state.reset_failure) + "; it reads on from its old offsets" +
      (wait::Clock::now() + std::chrono::seconds(1) < timeout ? "" : remedy)});
}

Outcome<SteeringReport> cancel_live_reset(Client& client, const std::string& group, bool dry_run,
                                          std::int64_t id) {
  namespace wait = steering_wait;
  auto request = wait::about_reset(group, SteerAction::cancel_reset);
  request.reset_id = id;
  request.dry_run = dry_run;
  auto report = send_steering(client, request);
  if (!report || dry_run) return report;
  id = report->state.reset_id;
  report = wait::poll(client, wait::about_reset(group, SteerAction::describe),
                      wait::Clock::now() + wait::write_patience,
                      [&](const SteeringReport* now) { return wait::has_ended(now, id); });
  if (!report) return wait::open_outcome(report.error());
  if (!wait::has_ended(&*report, id) || report->state.last_reset_id == id) {
    return wait::open_outcome({"group '" + group + "' does not have its old offsets back yet"});
  }
  report->changed = true;
  return report;
}

}  // namespace muster::host
