#include "mover.hpp"

#include <algorithm>
#include <utility>

#include <upstream/client_ids.hpp>

#include "group_turn.hpp"
#include "lost_offsets.hpp"

namespace muster::upstream_offsets {
namespace {

constexpr std::uint32_t move_tick_ms = 200;
constexpr std::int64_t describe_interval_ms = 500;
constexpr std::int64_t renewal_ms = 1000;
constexpr std::int64_t silent_renewal_ms = 5000;
// If the upstream responds for this long without taking the placeholder, the group goes back.
constexpr std::int64_t longest_closed_ms = 30'000;
// After a move is called off, classic members that were still revoking get this long to join.
constexpr std::int64_t shortest_return_ms = 5000;
constexpr std::size_t max_probes = 32;

std::optional<GroupProtocol> protocol_named(std::string_view type) {
  if (type == "classic") return GroupProtocol::classic;
  if (type == "consumer") return GroupProtocol::consumer;
  if (type == "streams") return GroupProtocol::streams;
  if (type == "share") return GroupProtocol::share;
  return std::nullopt;
}

std::int32_t count_staying(const Move& move) {
  return static_cast<std::int32_t>(std::ranges::count_if(move.members(), [](const auto& one) {
    return !one.second.is_gone && !one.second.is_released;
  }));
}

}  // namespace

MoveMemory::Run& Mover::run() {
  auto found = memory_.runs.find(group_);
  if (found == memory_.runs.end()) {
    MoveMemory::Run fresh{{phase_of(record()), record().generation}, turn_.now_ms};
    found = memory_.runs.emplace(group_, std::move(fresh)).first;
    expect_starts(found->second);
    if (phase_of(record()) == MovePhase::watching) found->second.probes.try_emplace({});
    if (phase_of(record()) == MovePhase::watching && target() == Side::upstream) {
      found->second.probes.try_emplace({Probe::Kind::steering, Side::muster});
    }
  }
  if (gives_back(*stored_) && found->second.start_attempts == 0) found->second.move.give_back();
  return found->second;
}

void Mover::expect_starts(MoveMemory::Run& now) const {
  constexpr int attempts = 30;
  now.start_attempts = wanted_starts(record()).topics.empty() ? 0 : attempts;
}

void Mover::require(Probe probe) {
  if (run().probes.size() < max_probes) run().probes.try_emplace(std::move(probe));
}

void Mover::remove(const Description& members) {
  store([](auto&) {});  // The calls wait for this write, which a deposed owner cannot commit.
  for (const SideCall& removal : removal_calls(group_, members)) call(old_side(), removal);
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
  call(old_side(), heartbeat_call(group_, member_id, *member), client);
}

void Mover::on_timer() {
  if (running_move(*stored_) == nullptr) return delete_leftover();
  turn_.out.timer(sdk::text(move_timer, group_), move_tick_ms);
  if (!turn_.plugin.selection.is_opted_in(group_)) {
    return finish("upstream.groups no longer matches the group.");
  }
  MoveMemory::Run& now = run();
  const MovePhase phase = now.move.phase();
  if (record().started_ms < turn_.newly_restored_ms() && !gives_back(*stored_)) {
    constexpr std::string_view why = "The state was restored from a backup.";
    return phase == MovePhase::revoking ? turn_back(why, "Muster") : finish(why);
  }
  if (phase == MovePhase::watching && turn_.now_ms >= now.since_ms + record().watch_ms) {
    return finish(sdk::text("After ", record().watch_ms / 1000, " s, the move still waited for ",
                            waits_for(), ". Every member must connect through Muster."));
  }
  for (const std::string_view id : now.move.silenced(turn_.now_ms)) renew(id, nullptr);
  // The tick between this and the removal lets commits arrive that a client has not waited for.
  const bool has_revoked =
      phase == MovePhase::revoking && (record().force || now.move.may_end_phase());
  if (has_revoked && next_probe() == nullptr && now.start_attempts == 0 &&
      (!gives_back(*stored_) || turn_.now_ms >= now.since_ms + shortest_return_ms)) {
    return end_revocation();
  }
  if (now.token != 0) return;
  if (const Probe* const probe = next_probe()) return ask(*probe);
  if (phase == MovePhase::closed || turn_.now_ms >= now.asked_ms + describe_interval_ms) describe();
}

const Probe* Mover::next_probe() {
  if (run().move.phase() == MovePhase::closed || gives_back(*stored_)) return nullptr;
  for (const auto& [probe, has_passed] : run().probes) {
    if (!has_passed) return &probe;
  }
  return nullptr;
}

void Mover::ask(const MoveMemory::Question& question) {
  MoveMemory::Run& now = run();
  if (const auto* const type = std::get_if<GroupProtocol>(&question)) {
    now.asked_ms = turn_.now_ms;
    now.token = call(old_side(), describe_call(group_, *type));
  } else if (const auto* const probe = std::get_if<Probe>(&question)) {
    now.token = call(probe->side, probe_call(group_, *probe));
  } else {
    const bool is_for_starts = question == MoveMemory::Question{MoveMemory::Offsets::for_starts};
    now.token = call(Side::upstream, offsets_call(group_, is_for_starts));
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
    const Finding finding = read_probe(*probe, reply);
    now.probes.at(*probe) = finding.kind == Finding::Kind::good;
    if (finding.refusal.empty() || gives_back(*mover.stored_)) return;
    return mover.turn_back(finding.refusal, "Muster");
  }
  const auto* const type = std::get_if<GroupProtocol>(&now.question);
  if (type == nullptr) return mover.on_offsets(std::get<MoveMemory::Offsets>(now.question), reply);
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

// The next fetch shows whether the commit of the starts has succeeded.
void Mover::on_offsets(MoveMemory::Offsets purpose, const Reply& reply) {
  MoveMemory::Run& now = run();
  const auto offsets = read_offsets(reply);
  if (!offsets) return;
  if (purpose == MoveMemory::Offsets::to_watch) return now.commits.observe(*offsets, turn_.now_ms);
  if (purpose == MoveMemory::Offsets::after_removal) return keep_offsets(*offsets);
  if (purpose == MoveMemory::Offsets::before_removal) {
    now.offsets_before_removal.assign_range(reply.body);
    return describe();
  }
  const auto missing = without_committed(wanted_starts(record()), *offsets);
  now.start_attempts = missing.topics.empty() ? 0 : now.start_attempts - 1;
  if (now.start_attempts > 0) call(old_side(), starts_call(group_, missing, now.move));
  if (now.start_attempts > 0 || missing.topics.empty()) return;
  const std::string why = sdk::text(
      "Muster cannot commit where these partitions are to start, so "
      "they may have skipped records: ",
      starts_text(missing), ".");
  if (!gives_back(*stored_)) return turn_back(why, "Muster");
  turn_.plugin.host.warn("group '", group_, "' reads on. ", why);
}

void Mover::on_survey(Survey survey) {
  MoveMemory::Run& now = run();
  const MovePhase phase = now.move.phase();
  if (phase == MovePhase::watching && !survey.finding.refusal.empty()) {
    return finish(survey.finding.refusal);
  }
  if (survey.finding.kind == Finding::Kind::unavailable) return;
  const Placeholder* const placeholder = turn_.state.find_placeholder(group_);
  if (old_side() == Side::upstream && placeholder != nullptr &&
      placeholder->progress.rival != Rival::deployment) {
    survey.placeholder.reset();
    std::erase_if(survey.group.members,
                  [](const auto& one) { return one.second.instance == placeholder_instance; });
  }
  if (!survey.classic_protocol.empty()) now.classic_protocol = survey.classic_protocol;
  now.move.describe(survey.group, now.asked_ms);
  if (phase == MovePhase::watching) watch(survey);
  if (phase == MovePhase::closed) vacate(survey);
  // The commit needs a member's epoch, and must follow the members' own.
  if (phase == MovePhase::revoking && now.start_attempts > 0 &&
      (record().force || gives_back(*stored_) || now.move.may_end_phase())) {
    ask(MoveMemory::Offsets::for_starts);
  }
}

void Mover::require_for(const Survey& survey) {
  const auto timeouts = memory_.session_timeouts.find(group_);
  for (const auto& [id, member] : survey.group.members) {
    require({.side = target(), .speaks = member.speaks, .is_static = !member.instance.empty()});
    if (member.speaks != GroupProtocol::classic || timeouts == memory_.session_timeouts.end()) {
      continue;
    }
    for (const auto& [ms, client] : timeouts->second) {
      if (member.client.starts_with(client)) require_session_timeout(ms);
    }
  }
  if (target() == Side::muster && !survey.topics.empty()) {
    require({.kind = Probe::Kind::commit, .topics = survey.topics});
  }
}

// The placeholder would refuse the commits that bypass Muster.
bool Mover::watches_commits() {
  return run().move.phase() == MovePhase::watching && target() == Side::muster &&
         !run().move.members().empty();
}

void Mover::watch(const Survey& survey) {
  if (survey.finding.kind == Finding::Kind::absent && side_of(*stored_) == Side::none &&
      !turn_.shard.find_group(group_)) {
    return finish("Neither Muster nor the upstream has this group.");
  }
  if (is_share_group(turn_.shard, group_) ||
      (run().type == GroupProtocol::share && survey.finding.kind == Finding::Kind::good)) {
    return watch_share_group(survey);
  }
  // A group without a side has no members here, so none has to move.
  const bool is_there = target() == old_side();
  if (survey.placeholder) return finish(foreign_placeholder_text(*survey.placeholder));
  if (!is_there) require_for(survey);
  if (run().type == GroupProtocol::streams) require({.side = target(), .speaks = run().type});
  const auto direct = watches_commits() ? run().commits.verdict() : std::string{};
  if (next_probe() != nullptr || !(is_there || run().move.may_end_phase()) || !direct) {
    if (watches_commits()) ask(MoveMemory::Offsets::to_watch);
    return;
  }
  if (!direct->empty()) {
    return finish(sdk::text("A client commits the offset of ", *direct,
                            " directly to the upstream. If it is a transactional producer, it "
                            "must connect through Muster too."));
  }
  if (const std::string why = move_hindrance(turn_, group_, target()); !why.empty()) {
    return finish(why);
  }
  const auto is_classic = [](const auto& one) {
    return one.second.speaks == GroupProtocol::classic;
  };
  const auto is_join = [](const auto& one) { return one.first.kind == Probe::Kind::join; };
  store([&](auto& next) {
    next.moves.front().member_count = count_staying(run().move);
    next.moves.front().sessions_unknown = !is_there &&
                                          std::ranges::any_of(survey.group.members, is_classic) &&
                                          std::ranges::none_of(run().probes, is_join);
  });
  if (is_there || record().dry_run) return finish();
  if (run().move.members().empty()) run().start_attempts = 0;  // Nobody stops reading.
  enter(MovePhase::revoking);
}

// A share group has no members to move, so its side changes as soon as both have its start offsets.
void Mover::watch_share_group(const Survey& survey) {
  if (target() == Side::muster && turn_.plugin.deployment.is_fronted()) {
    return finish("With upstream.fronted, share groups stay with the upstream.");
  }
  if (target() == old_side()) return finish();
  if (!survey.group.members.empty() || has_members(turn_.shard, group_)) {
    return finish("A share group can move only while it has no members. Stop them first.");
  }
  const bool is_upstream = old_side() == Side::upstream && run().type == GroupProtocol::share &&
                           survey.finding.kind == Finding::Kind::good;
  if (is_upstream) require({.kind = Probe::Kind::share_offsets});
  if (next_probe() != nullptr) return;
  if (const std::string why = move_hindrance(turn_, group_, target()); !why.empty()) {
    return finish(why);
  }
  // On the way to Muster this creates the group, which a dry run must not do.
  if (target() == Side::upstream || (is_upstream && !record().dry_run)) {
    require({Probe::Kind::share_copy, Side::muster});
  }
  const Placeholder* const placeholder = turn_.state.find_placeholder(group_);
  if (next_probe() == nullptr && (placeholder == nullptr || !placeholder->is_accepted())) finish();
}

void Mover::end_revocation() {
  store([&](auto& next) {
    next.moves.front().unread = {};
    if (!run().move.members().empty()) next.moves.front().member_count = count_staying(run().move);
  });
  if (!gives_back(*stored_)) return enter(MovePhase::closed);
  Description gone;
  for (const auto& [id, member] : run().move.members()) {
    if (member.is_gone) gone.members.emplace(id, member);
  }
  remove(gone);
  finish();
}

void Mover::vacate(const Survey& survey) {
  const Description& members = survey.group;
  const Placeholder* const placeholder = turn_.state.find_placeholder(group_);
  const bool is_refused = placeholder != nullptr && placeholder->is_refused();
  if (target() == Side::muster && old_side() == Side::upstream &&
      (is_refused || !members.members.empty()) &&
      turn_.now_ms >= run().since_ms + longest_closed_ms) {
    return turn_back(sdk::text("The move waited in vain for ", waits_for(), "."), "Muster");
  }
  if (!members.members.empty()) {
    const bool may_lose_offsets = old_side() == Side::upstream && target() == Side::muster &&
                                  run().offsets_before_removal.empty();
    return may_lose_offsets ? ask(MoveMemory::Offsets::before_removal) : remove(members);
  }
  // A placeholder would leave an empty classic group behind, which keeps a share group out.
  const bool is_only_a_name = survey.finding.kind == Finding::Kind::absent &&
                              record().member_count == 0 && placeholder == nullptr;
  is_only_a_name ? finish() : change_side();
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
    run().offsets_before_removal.empty() ? finish() : ask(MoveMemory::Offsets::after_removal);
  }
}

// A commit that arrived late would undo a member's. So each member id of the placeholder sends only
// one, and is fenced unless the next fetch shows the offsets.
void Mover::keep_offsets(const FetchedOffsets& after_removal) {
  constexpr std::size_t most_commits = 3;
  MoveMemory::Run& now = run();
  const Placeholder* const placeholder = turn_.state.find_placeholder(group_);
  if (placeholder == nullptr) return;
  const Membership& member = placeholder->membership;
  const auto commit = lost_offsets_call(
      group_, read_offsets({.body = now.offsets_before_removal}).value(), after_removal, member);
  if (!commit) return finish();
  if (placeholder->progress.phase != Phase::ready) return;
  if (now.recommitted_as.contains(member.member_id)) {
    return PlaceholderDraft{turn_, group_, *placeholder}.give_up(
        member.member_id, turn_.plugin.metrics.unknown_outcomes);
  }
  if (now.recommitted_as.size() == most_commits) {
    turn_.plugin.host.warn("the upstream has deleted offsets of group '", group_,
                           "' during its move, and does not accept them again");
    return finish();
  }
  now.recommitted_as.insert(member.member_id);
  call(Side::upstream, *commit);
}

// It would hide the upstream's group from tools. Only a move makes sure that the upstream has a
// share group's start offsets.
void Mover::delete_leftover() {
  const auto owner = turn_.shard.find_group(group_);
  const bool was_moved = !stored_->moves.empty() && target() == Side::upstream &&
                         phase_of(record()) == MovePhase::done && !record().dry_run;
  if (!owner || !owner->has_facet() || side_now(turn_, group_) != Side::upstream ||
      (is_share_group(turn_.shard, group_) && !was_moved)) {
    return;
  }
  if (owner->remove(group_) == 0) return turn_.notices.deleted(group_, turn_.out);
  turn_.out.timer(sdk::text(move_timer, group_), tick_ms);
}

std::string Mover::waits_for() {
  if (next_probe() != nullptr) return "a response from both coordinators";
  if (std::string members = run().move.waits_for(); !members.empty()) return members;
  if (watches_commits()) return "the group's offsets";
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
    move.unread = {};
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
