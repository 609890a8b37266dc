#include "mover.hpp"

#include <algorithm>
#include <utility>

#include <upstream/client_ids.hpp>

#include "group_turn.hpp"

namespace muster::upstream_offsets {
namespace {

constexpr std::uint32_t move_tick_ms = 200;
constexpr std::int64_t describe_interval_ms = 500;
constexpr std::int64_t renewal_ms = 1000;
constexpr std::int64_t silent_renewal_ms = 5000;
// If the upstream responds for this long without taking the placeholder, the group goes back.
constexpr std::int64_t longest_closed_ms = 30'000;

std::optional<GroupProtocol> protocol_named(std::string_view type) {
  if (type == "classic") return GroupProtocol::classic;
  if (type == "consumer") return GroupProtocol::consumer;
  if (type == "streams") return GroupProtocol::streams;
  if (type == "share") return GroupProtocol::share;
  return std::nullopt;
}

}  // namespace

MoveMemory::Run& Mover::run() {
  auto found = memory_.runs.find(group_);
  if (found == memory_.runs.end()) {
    MoveMemory::Run fresh{{phase_of(record()), record().generation}, turn_.now_ms};
    found = memory_.runs.emplace(group_, std::move(fresh)).first;
  }
  return found->second;
}

std::uint64_t Mover::call(Side side, const SideCall& call, const sdk::Request* client) {
  const std::uint64_t token = memory_.next_token++;
  if (side == Side::muster) {
    turn_.out.call({token, client == nullptr, call.api_key, call.version, call.body});
  } else {
    const std::string id{client == nullptr ? "" : upstream::charged_client_id(client->client_id())};
    turn_.out.call_broker({token, true, call.api_key, call.version, call.body, id}, MUSTER_NO_NODE);
  }
  return token;
}

void Mover::renew(std::string_view member_id, const sdk::Request* client) {
  Move::Member* const member = run().move.find(member_id);
  if (run().move.phase() == MovePhase::closed || member == nullptr || member->epoch <= 0 ||
      turn_.now_ms < member->renewed_ms + (client != nullptr ? renewal_ms : silent_renewal_ms)) {
    return;
  }
  member->renewed_ms = turn_.now_ms;
  call(old_side(), renewal_call(group_, member_id, *member), client);
}

void Mover::on_timer() {
  if (running_move(*stored_) == nullptr) return delete_leftover();
  turn_.out.timer(sdk::text(move_timer, group_), move_tick_ms);
  if (!turn_.plugin.selection.is_opted_in(group_)) {
    return finish("upstream.groups no longer matches the group.");
  }
  MoveMemory::Run& now = run();
  const MovePhase phase = now.move.phase();
  if (phase == MovePhase::watching && turn_.now_ms >= now.since_ms + record().watch_ms) {
    return finish(sdk::text("After ", record().watch_ms / 1000, " s, the move still waited for ",
                            waits_for(), "."));
  }
  // The tick between this and the removal lets commits arrive that a client has not waited for.
  if (phase == MovePhase::revoking && (record().force || now.move.waits_for().empty())) {
    return enter(MovePhase::closed);
  }
  for (const std::string_view id : now.move.silenced(turn_.now_ms)) renew(id, nullptr);
  if (now.token != 0) return;
  if (const auto check = next_check()) return ask(*check);
  if (phase == MovePhase::closed || turn_.now_ms >= now.asked_ms + describe_interval_ms) describe();
}

std::optional<MoveMemory::Question> Mover::next_check() {
  if (run().move.phase() != MovePhase::watching) return std::nullopt;
  // Ending a pause would not help a share group, so its refusal must not suggest that.
  if (target() == Side::upstream && !run().is_unsteered && !is_share_group(turn_.shard, group_)) {
    return MoveMemory::Steering{};
  }
  for (const auto& [probe, has_passed] : run().probes) {
    if (!has_passed) return probe;
  }
  return std::nullopt;
}

void Mover::ask(const MoveMemory::Question& question) {
  MoveMemory::Run& now = run();
  if (const auto* const type = std::get_if<GroupProtocol>(&question)) {
    now.asked_ms = turn_.now_ms;
    now.token = call(old_side(), describe_call(group_, *type));
  } else if (const auto* const probe = std::get_if<Probe>(&question)) {
    now.token = call(probe->side, probe_call(group_, *probe));
  } else {
    now.token = call(Side::muster, steering_call(group_));
  }
  now.question = question;
  memory_.asking_groups.emplace(now.token, group_);
}

void Mover::describe() {
  if (old_side() == Side::upstream) return ask(run().type);
  run().asked_ms = turn_.now_ms;
  const auto listed = listed_here(turn_.shard, group_);
  if (!listed) return on_survey({});
  const auto type = protocol_named(listed->type);
  if (!type) return finish(sdk::text("The upstream has no groups of type '", listed->type, "'."));
  ask(*type);
}

void Mover::on_reply(Turn& turn, MoveMemory& memory, std::uint64_t token, const Reply& reply) {
  const auto asking = memory.asking_groups.extract(token);
  const auto found = asking ? memory.runs.find(asking.mapped()) : memory.runs.end();
  if (found == memory.runs.end() || found->second.token != token) return;
  MoveMemory::Run& now = found->second;
  now.token = 0;
  Mover mover{turn, memory, asking.mapped()};
  if (const auto* const probe = std::get_if<Probe>(&now.question)) {
    return mover.on_check(read_probe(*probe, reply), now.probes.at(*probe));
  }
  const auto* const type = std::get_if<GroupProtocol>(&now.question);
  if (type == nullptr) return mover.on_check(read_steering(reply), now.is_unsteered);
  Survey survey = read_survey(*type, reply);
  if (survey.finding.kind != Finding::Kind::absent) {
    now.type = *type;
  } else {
    if (mover.old_side() == Side::muster) return;  // Its type has just changed.
    // The upstream does not tell a group's type, so each is tried in turn.
    const auto next = *type == GroupProtocol::share
                          ? GroupProtocol::classic
                          : static_cast<GroupProtocol>(std::to_underlying(*type) + 1);
    if (next != now.type) return mover.ask(next);
  }
  mover.on_survey(std::move(survey));
}

void Mover::on_check(const Finding& finding, bool& has_passed) {
  has_passed = finding.kind == Finding::Kind::good;
  if (!finding.refusal.empty()) finish(finding.refusal);
}

void Mover::on_survey(Survey survey) {
  MoveMemory::Run& now = run();
  const MovePhase phase = now.move.phase();
  if (phase == MovePhase::watching && !survey.finding.refusal.empty()) {
    return finish(survey.finding.refusal);
  }
  if (survey.finding.kind == Finding::Kind::unavailable) return;
  if (old_side() == Side::upstream && turn_.state.find_placeholder(group_) != nullptr) {
    std::erase_if(survey.group.members,
                  [](const auto& one) { return one.second.instance == placeholder_instance; });
  }
  if (!survey.classic_protocol.empty()) now.classic_protocol = survey.classic_protocol;
  now.move.describe(survey.group, now.asked_ms);
  if (phase == MovePhase::watching) watch(survey);
  if (phase == MovePhase::closed) vacate(survey.group);
}

void Mover::watch(const Survey& survey) {
  if (survey.finding.kind == Finding::Kind::absent && side_of(*stored_) == Side::none &&
      !turn_.shard.find_group(group_)) {
    return finish("Neither Muster nor the upstream has this group.");
  }
  if (is_share_group(turn_.shard, group_)) return finish(share_refusal);
  // A group without a side has no members here, so none has to move.
  const bool is_there = target() == old_side();
  for (const auto& [id, member] : survey.group.members) {
    if (!is_there) run().probes.try_emplace({target(), member.speaks, !member.instance.empty()});
    if (survey.classic_protocol.starts_with(upstream::placeholder_protocol_prefix) &&
        member.instance == placeholder_instance) {
      return finish(
          sdk::text("The placeholder member of '", survey.classic_protocol, "' holds the group."));
    }
  }
  if (run().type == GroupProtocol::streams) run().probes.try_emplace({target(), run().type});
  if (next_check() || !(is_there || record().force || run().move.waits_for().empty())) return;
  if (const std::string why = turn_.plugin.selection.hindrance(target() == Side::muster);
      !why.empty()) {
    return finish(sdk::text("No group can move now: ", why, "."));
  }
  store([&](auto& next) {
    next.moves.front().member_count = static_cast<std::int32_t>(survey.group.members.size());
  });
  if (is_there || record().dry_run) return finish();
  enter(record().force ? MovePhase::closed : MovePhase::revoking);
}

void Mover::vacate(const Description& members) {
  const Placeholder* const placeholder = turn_.state.find_placeholder(group_);
  const bool is_refused = placeholder != nullptr && placeholder->is_refused();
  if (target() == Side::muster && old_side() == Side::upstream &&
      (is_refused || !members.members.empty()) &&
      turn_.now_ms >= run().since_ms + longest_closed_ms) {
    return turn_back(sdk::text("The move waited in vain for ", waits_for(), "."), "Muster");
  }
  if (members.members.empty()) return change_side();
  store([](auto&) {});  // The calls wait for this write, which a deposed owner cannot commit.
  for (const SideCall& removal : removal_calls(group_, members)) call(old_side(), removal);
}

void Mover::change_side() {
  const Placeholder* const placeholder = turn_.state.find_placeholder(group_);
  if (target() == Side::upstream) {
    return placeholder == nullptr ? finish() : GroupTurn{turn_, group_}.advance(true);
  }
  turn_.start_ticks();
  GroupTurn{turn_, group_}.check_join();  // This also keeps it until the members have joined.
  if (placeholder != nullptr &&
      (placeholder->progress.is_confirmed || placeholder->progress.phase == Phase::ready)) {
    finish();
  }
}

// It would hide the upstream's group from tools. A share group's state is not Muster's to drop.
void Mover::delete_leftover() {
  const auto owner = turn_.shard.find_group(group_);
  if (!owner || !owner->has_facet() || side_now(turn_, group_) != Side::upstream ||
      is_share_group(turn_.shard, group_)) {
    return;
  }
  if (owner->remove(group_) == 0) return turn_.notices.deleted(group_, turn_.out);
  turn_.out.timer(sdk::text(move_timer, group_), tick_ms);
}

std::string Mover::waits_for() {
  if (next_check()) return "a response from both coordinators";
  if (std::string members = run().move.waits_for(); !members.empty()) return members;
  if (run().move.phase() != MovePhase::closed) return "its next phase";
  if (target() == Side::upstream) return "the placeholder member to leave";
  const Placeholder* const placeholder = turn_.state.find_placeholder(group_);
  if (placeholder == nullptr || !placeholder->is_refused()) return "the placeholder member to join";
  return sdk::text("the upstream, which refuses the placeholder member with ",
                   name(static_cast<protocol::Error>(placeholder->progress.refusal)));
}

void Mover::enter(MovePhase phase) {
  MoveMemory::Run& now = run();
  now.move.enter(phase);
  now.since_ms = turn_.now_ms;
  now.token = 0;
  store([&](auto& next) {
    next.moves.front().phase = static_cast<std::int8_t>(phase);
    next.moves.front().generation = now.move.generation();
  });
  turn_.plugin.host.info("moving group '", group_, "' to=", name_of(target()),
                         " phase=", name_of(phase));
}

void Mover::finish(std::string_view failure) {
  end_record(failure);
  memory_.runs.erase(std::string{group_});
  turn_.out.timer(sdk::text(move_timer, group_), 0);
}

void Mover::end_record(std::string_view failure) {
  store([&](auto& next) {
    Record& move = next.moves.front();
    move.phase = static_cast<std::int8_t>(failure.empty() ? MovePhase::done : MovePhase::failed);
    move.failure = failure;
    move.ended_ms = next.seen_ms;
    if (!failure.empty() || move.dry_run) return;
    next.side = move.to;
    next.reason = {};
  });
  if (record().dry_run) return;
  turn_.plugin.metrics.moves.at(failure.empty() ? "done" : "failed").add(1);
  if (failure.empty()) {
    return turn_.plugin.host.info("moved group '", group_, "' to=", name_of(target()));
  }
  turn_.plugin.host.warn("group '", group_, "' has not moved. ", failure);
}

}  // namespace muster::upstream_offsets
