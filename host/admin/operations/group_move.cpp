#include "admin/operations/group_move.hpp"

#include "admin/operations/client.hpp"
#include "admin/operations/group_assignor.hpp"
#include "admin/operations/group_inspection.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/interrupts.hpp"
#include "admin/operations/many_groups.hpp"
#include "admin/operations/moved_configs.hpp"
#include "admin/operations/poll_pause.hpp"
#include "admin/operations/shell_word.hpp"
#include "admin/operations/steering_starts.hpp"

#include <base/first_few.hpp>
#include <base/names.hpp>
#include <muster/protocol/messages/move_group_response.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <thread>
#include <utility>

namespace muster::host {
namespace group_move {
namespace {

using Clock = std::chrono::steady_clock;
using protocol::MovePhase;

constexpr std::chrono::milliseconds poll_interval{200};
constexpr std::chrono::seconds start_patience{30};
constexpr std::chrono::seconds arrival_patience{60};

bool is_transient(const Failure& failure) {
  const auto error = static_cast<Error>(failure.kafka_error);
  return failure.code == ExitCode::unreachable || error == Error::coordinator_load_in_progress ||
         error == Error::coordinator_not_available || error == Error::not_coordinator ||
         error == Error::request_timed_out;
}

// Repeats the request while the group has no host. A repetition joins the move of the first.
Outcome<SideReport> send_until(Client& client, const protocol::MoveGroupRequest& request,
                               Clock::time_point deadline) {
  auto report = send_move(client, request);
  while (!report && is_transient(report.error())) {
    const bool is_cut_off = report.error().kafka_error == 0;
    if (Clock::now() > deadline || (is_cut_off && !client.is_remote())) {
      if (report.error().what.ends_with('.')) report.error().what.pop_back();
      report.error().what += "; `muster group describe` will show whether the group moves";
      break;
    }
    std::this_thread::sleep_for(poll_interval);
    if (!is_cut_off || client.reconnect()) report = send_move(client, request);
  }
  return report;
}

std::int8_t side_of(const MoveOrder& order) {
  return static_cast<std::int8_t>(order.to == "muster" ? protocol::Side::muster
                                                       : protocol::Side::upstream);
}

UnreadReport find_unread(Client& client, const std::string& id) {
  const auto found = inspect_group(client, id);
  if (!found) return {{}, found.error().what};
  if (found->type == "share" || found->state == "Empty" || found->state == "Dead") return {};
  auto partitions = find_uncommitted(client, {id, found->type, found->protocol_type, found->state},
                                     start_patience / 2);
  return partitions ? UnreadReport{std::move(*partitions)}
                    : UnreadReport{{}, partitions.error().what};
}

std::vector<MemberRow> members_of(Client& client, const GroupRow& group) {
  GroupDescription description;
  description.group = group;
  read_members(client, description);
  return std::move(description.members);
}

// A classic member gets a new id on the new side, so only its client id tells whether it has come.
void warn_of_missing(MoveReport& report, const std::vector<MemberRow>& arrived) {
  constexpr std::size_t most_named = 20;
  std::map<std::string_view, std::int64_t> missing;  // by client id
  std::set<std::string_view> present;
  for (const MemberRow& member : report.former_members) ++missing[member.client_id];
  for (const MemberRow& member : arrived) {
    --missing[member.client_id];
    present.insert(member.instance_id ? *member.instance_id : member.id);
  }
  std::vector<std::string> names;
  for (const MemberRow& member : report.former_members) {
    if (missing[member.client_id] > 0 && !present.contains(member.instance_id.value_or(member.id)))
      names.push_back(member.id + " (" + member.client_id + " at " + member.client_host + ")");
  }
  if (names.empty()) return;
  report.notes.push_back(
      "warning: these members were not found on the new side, and may still be reading their "
      "former partitions unless they have stopped: " +
      base::first_few(names, most_named));
}

// What an operator must know of a move that the command leaves running.
std::string state_of_move(const MoveReport& report) {
  const auto* const move = report.side.move();
  if (move == nullptr) return "; the group runs as before";
  std::string text = ", but it goes on moving " + report.side.move_text();
  if (move->to == report.side.state.side) return text;
  const std::string back =
      move->to == static_cast<std::int8_t>(protocol::Side::muster) ? "upstream" : "muster";
  return text +
         (phase_of(*move) == MovePhase::watching ? ". It still reads" : ". It reads nothing now") +
         "; `" + group_command_line("move", {report.id}, "--to " + back) + "` calls the move off";
}

// The wait for one group, in steps that do not sleep, so that one loop can wait for many.
class MoveWait {
 public:
  // The side in `report` is the response that started the move. The steps update the report.
  MoveWait(MoveReport& report, Clock::time_point deadline)
      : report_(&report), deadline_(deadline) {}

  // Returns whether the wait has ended. If it has failed, the report has a `failure`.
  bool step(Client& client) {
    if (!arrival_deadline_) {
      if (!has_moved(client)) return report_->failure.has_value();
      if (!report_->order.waits) return true;
      if (report_->member_count == 0) {
        warn_of_missing(*report_, {});
        return true;
      }
      arrival_deadline_ = std::min(deadline_, Clock::now() + arrival_patience);
    }
    return has_arrived(client, *arrival_deadline_) || report_->failure;
  }

 private:
  bool fail(Failure failure) {
    report_->failure = std::move(failure);
    return false;
  }

  bool has_moved(Client& client) {
    MoveReport& report = *report_;
    const bool is_fresh = std::exchange(has_looked_, true);
    if (is_fresh) {
      protocol::MoveGroupRequest request;
      request.group_id = report.id;
      auto side = send_until(client, request, deadline_);
      if (!side) return fail(side.error());
      report.side = std::move(*side);
    }
    const auto& moves = report.side.state.moves;
    const auto move = std::ranges::find(moves, move_id_, &protocol::GroupSide::Move::id);
    if (move == moves.end()) {
      return fail({"a later move or dry run of group '" + report.id + "' has replaced this one"});
    }
    const MovePhase phase = phase_of(*move);
    if (phase == MovePhase::failed) {
      // No member has stopped reading, unless the way back is a move of its own.
      if (move == moves.begin()) report.notes.clear();
      return fail({"cannot move group '" + report.id + "': " + std::string(move->failure)});
    }
    report.member_count = move->member_count;
    if (phase >= (report.order.waits ? MovePhase::done : MovePhase::revoking)) {
      report.order.force = move->force;
      if (!move->dry_run || !move->sessions_unknown) return true;
      report.notes.emplace_back(
          "no member has joined since the host started, so their session timeouts are not tried; "
          "the move tries them, and is called off if the new side refuses one");
      return true;
    }
    if (!is_fresh || (!InterruptGuard::has_caught() && Clock::now() <= deadline_)) return false;
    return fail({"the wait for group '" + report.id +
                 (InterruptGuard::has_caught() ? "' was interrupted" : "' has timed out") +
                 state_of_move(report)});
  }

  // A forced move has removed the members that hang, so it expects only one.
  bool has_arrived(Client& client, Clock::time_point arrival_deadline) {
    MoveReport& report = *report_;
    const std::int32_t expected = std::min(report.member_count, report.order.force ? 1 : INT32_MAX);
    const auto found = inspect_group(client, report.id);
    if (!found && found.error().code == ExitCode::unreachable) (void)client.reconnect();
    // Until the first member comes to Muster, this is the placeholder's group.
    if (found && found->plugin.empty() == report.side.is_upstream()) {
      const auto members =
          members_of(client, {report.id, found->type, found->protocol_type, found->state});
      arrived_ = std::ssize(members);
      if (found->state == "Stable" && arrived_ >= expected) {
        warn_of_missing(report, members);
        return true;
      }
    }
    // A slow Java member takes up its assignment only between polls, which can take minutes.
    const bool is_over = Clock::now() > (arrived_ < expected ? arrival_deadline : deadline_);
    if (!is_over && !InterruptGuard::has_caught()) return false;
    return fail(
        {"group '" + report.id + "' is on the side " + report.order.to + " now, but " +
         (arrived_ < expected ? "only " + std::to_string(arrived_) + " of its " +
                                    std::to_string(report.member_count) + " members have arrived"
                              : "has not become stable") +
         "; see the members' logs"});
  }

  MoveReport* report_;
  Clock::time_point deadline_;
  std::int64_t move_id_ = report_->side.move_id;
  bool has_looked_ = false;
  std::optional<Clock::time_point> arrival_deadline_;  // set once the move is done
  std::int64_t arrived_ = 0;
};

Outcome<MoveReport> begin(Client& client, const std::string& id, const MoveOrder& order) {
  auto notes = review_moved_configs(client, id, order.to == "muster");
  if (!notes) return std::unexpected(notes.error());
  MoveReport report{.id = id, .order = order, .notes = std::move(*notes)};
  const auto before = read_side(client, id);
  const bool is_moving = before && before->move() != nullptr;
  if (!is_moving && !(before && before->name() == order.to))
    report.unread = find_unread(client, id);
  const auto unread = starts_of_move(client, id, report.unread, order.assumed);
  if (!unread) return std::unexpected(unread.error());
  // Later in a move, the members are on their way, and a placeholder may stand for them.
  const bool has_members_on_old_side =
      !is_moving ||
      (before->move()->to == side_of(order) && phase_of(*before->move()) <= MovePhase::revoking);
  if (order.waits && has_members_on_old_side) {
    if (const auto found = inspect_group(client, id))
      report.former_members =
          members_of(client, {id, found->type, found->protocol_type, found->state});
  }
  const bool assumes_latest = order.assumed == AssumedReset::latest;
  const protocol::MoveGroupRequest request{
      .group_id = id,
      .to = side_of(order),
      .dry_run = order.dry_run,
      .force = order.force,
      .watch_ms = static_cast<std::int32_t>(order.watch_timeout.count()),
      .unread = *unread,
      .assumes_latest = assumes_latest};
  auto begun = send_until(client, request,
                          Clock::now() + std::min<Clock::duration>(order.timeout, start_patience));
  if (!begun) return std::unexpected(begun.error());
  report.side = std::move(*begun);
  report.changed = report.side.move_id != 0 || is_moving;
  const bool calls_off = is_moving && before->move()->to != request.to;
  if (report.side.move_id == 0 || calls_off) report.notes.clear();
  if (calls_off) report.notes.emplace_back("the move that had begun is called off");
  // The report names the partitions that the move gives no offset.
  if (report.side.move_id == 0 || assumes_latest) report.unread = {};
  std::erase_if(report.unread.partitions, [](const auto& one) { return one.was_empty; });
  return report;
}

void note_unread(Client& client, MoveReport& report) {
  if (report.failure || report.member_count == 0) return;
  const auto group = find_group(client, report.id);
  std::string warning = group && group->type != "classic" ? warning_of_unread(client, *group) : "";
  if (!warning.empty()) report.notes.push_back("warning: " + std::move(warning));
}

// Polls all groups that are still moving, and then pauses once.
void await_ends(Client& client, std::span<MoveReport> reports, const MoveOrder& order,
                std::ostream* progress_out) {
  const auto deadline = Clock::now() + order.timeout;
  std::vector<MoveWait> waits;
  for (MoveReport& report : reports) {
    if (report.side.move_id != 0 && !report.failure) waits.emplace_back(report, deadline);
  }
  for (ProgressLines progress(progress_out, order.dry_run ? "tried" : "finished", waits.size());;) {
    const auto began = Clock::now();
    std::vector<MoveWait> pending;
    for (MoveWait& wait : waits) wait.step(client) ? progress.advance() : pending.push_back(wait);
    waits = std::move(pending);
    if (waits.empty()) break;
    pause_after_poll(began, poll_interval, deadline);
  }
  if (!order.waits || order.to != "muster") return;
  ProgressLines progress(progress_out, "checked for unread partitions", reports.size());
  work_together(client, reports.size(), progress,
                [&](Client& own, std::size_t i) { note_unread(own, reports[i]); });
}

// Returns nothing for a group that `--all` does not concern.
std::optional<MoveReport> begin_among_all(Client& client, const GroupRow& group,
                                          const MoveOrder& order) {
  if (base::is_state_name(group.id)) return std::nullopt;
  const SideReport side = read_side(client, group.id).value_or(SideReport{});
  // Members of a group without a side are the upstream's, and so is a share group without any.
  const bool is_free = group.state == "Empty" && group.type != "share";
  const bool is_there =
      side.name() == order.to || (side.name() == "none" && (order.to == "upstream" || is_free));
  if (!side.is_opted_in || (is_there && side.move() == nullptr)) return std::nullopt;
  auto report = InterruptGuard::has_caught()
                    ? std::unexpected(Failure{"group '" + group.id + "' has not begun to move"})
                    : begin(client, group.id, order);
  if (report) return std::move(*report);
  return MoveReport{.id = group.id, .order = order, .side = side, .failure = report.error()};
}

Outcome<void> keep_new_groups(Client& client, const MoveOrder& order) {
  using Response = protocol::MoveGroupResponse;
  const protocol::MoveGroupRequest request{
      .to = side_of(order), .dry_run = order.dry_run, .all_groups = true};
  const auto reply = client.ask_loaded<Response>(
      request, [](const Response& message) { return message.error_code; });
  if (!reply) return std::unexpected(reply.error());
  if (reply->message.error_code == 0) return {};
  return std::unexpected(kafka_failure("cannot move all groups", reply->message.error_code,
                                       reply->message.error_message));
}

}  // namespace
}  // namespace group_move

void to_json(nlohmann::ordered_json& json, const MoveReport& report) {
  json = {{"id", report.id},
          {"to", report.order.to},
          {"dry_run", report.order.dry_run},
          {"changed", report.changed},
          {"member_count", report.member_count},
          {"notes", report.notes},
          {"without_offset", report.unread}};
  json.update(nlohmann::ordered_json(report.side));
}

Outcome<void> require_sides(const Client& client, const std::string& id) {
  if (client.has_sides()) return {};
  return std::unexpected(Failure{
      "cannot move group '" + id + "': that needs a gateway with the option upstream.groups" +
      (client.is_remote() ? ", but this server lacks it, has the embedded broker or is Kafka"
                          : "")});
}

Outcome<MoveReport> move_group(Client& client, const std::string& id, const MoveOrder& order) {
  if (const auto able = require_sides(client, id); !able) return std::unexpected(able.error());
  std::optional<InterruptGuard> guard;
  if (client.is_remote()) guard.emplace();
  auto report = group_move::begin(client, id, order);
  if (report) group_move::await_ends(client, {&*report, 1}, order, nullptr);
  return report;
}

Outcome<std::vector<MoveReport>> move_all_groups(Client& client, const MoveOrder& order,
                                                 std::ostream& progress_out) {
  if (const auto able = require_sides(client, "*"); !able) return std::unexpected(able.error());
  const auto kept = group_move::keep_new_groups(client, order);
  const auto groups = kept ? read_groups(client, {}) : std::unexpected(kept.error());
  if (!groups) return std::unexpected(groups.error());
  const InterruptGuard guard;
  std::vector<std::optional<MoveReport>> begun(groups->size());
  {
    ProgressLines progress(&progress_out, "checked", begun.size());
    work_together(client, begun.size(), progress, [&](Client& own, std::size_t i) {
      begun[i] = group_move::begin_among_all(own, (*groups)[i], order);
    });
  }
  std::vector<MoveReport> reports;
  for (auto& report : begun) {
    if (report) reports.push_back(std::move(*report));
  }
  group_move::await_ends(client, reports, order, &progress_out);
  return reports;
}

}  // namespace muster::host
