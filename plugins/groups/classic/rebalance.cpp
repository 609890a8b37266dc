#include "rebalance.hpp"

#include <common/classic_member.hpp>
#include <common/embedded_protocol.hpp>

#include <algorithm>
#include <utility>

#include "answers.hpp"

namespace muster::classic {
namespace {

bool all_joined(const Draft& draft) {
  const Tally& tally = draft.roster().tally();
  return tally.members() == tally.waiting_joins() && !draft.has_pending();
}

std::int32_t rebalance_timeout_ms(const Draft& draft) {
  std::int32_t longest = 0;
  draft.roster().each(
      [&](const Member& member) { longest = std::max(longest, member.rebalance_timeout_ms); });
  return longest;
}

// Who waits for the assignment is told to join again.
void break_off_sync(Draft& draft) {
  draft.roster().each([&](const Member& member) {
    if (!member.sync) return;
    draft.answer(*member.sync, sync_error(Error::rebalance_in_progress, member.sync->version));
    draft.start_session(member);
  });
  draft.change_all(Change::syncs_broken_off);
}

void drop_absent(Draft& draft) {
  std::vector<std::string> absent;
  draft.roster().each([&](const Member& member) {
    if (!member.join && !member.instance_id) absent.push_back(member.id);
  });
  for (const std::string& id : absent) {
    draft.cancel_timer(Timer::session, id);
    expel(draft, id, "it did not rejoin in time");
  }
}

// True: the group has a leader that has joined.
bool has_joined_leader(Draft& draft) {
  if (!draft.header.leader) return false;
  const Member* leader = draft.roster().find(*draft.header.leader);
  if (leader != nullptr && leader->join) return true;
  std::optional<std::string> joined;
  draft.roster().each([&](const Member& member) {
    if (member.join && !joined) joined = member.id;
  });
  if (joined) draft.header.leader = joined;
  return joined.has_value();
}

void become_empty(Draft& draft) {
  draft.header.protocol_name.reset();
  draft.move_to(GroupState::empty);
  draft.store();
  record_emptied(draft);
  draft.context.host.info("group ", draft.group_id, ": empty with generation ",
                          draft.header.generation);
}

void begin_sync(Draft& draft) {
  Header& header = draft.header;
  header.protocol_name = select_protocol(draft.roster());
  draft.move_to(GroupState::completing_rebalance);
  draft.context.host.info("group ", draft.group_id, ": generation ", header.generation, " has ",
                          draft.roster().tally().members(), " members");
  draft.roster().each([&](const Member& member) {
    if (member.join) {
      const bool assigns = header.is_leader(member.id);
      draft.answer(*member.join, join_answer({header, member.id, *header.leader,
                                              assigns ? &draft.roster() : nullptr, false},
                                             member.join->version));
    }
    draft.start_session(member);
  });
  draft.change_all(Change::joins_answered);
  draft.start_timer(Timer::sync, {}, rebalance_timeout_ms(draft));
}

void elect_if_gone(Draft& draft, std::string_view member_id) {
  if (!draft.header.is_leader(member_id)) return;
  draft.header.leader.reset();
  draft.roster().each([&](const Member& member) {
    if (!draft.header.leader) draft.header.leader = member.id;
  });
}

void complete_if_all_joined(Draft& draft) {
  if (draft.header.is(GroupState::preparing_rebalance) && all_joined(draft)) complete_join(draft);
}

}  // namespace

bool awaits_server_assignment(const Draft& draft) {
  if (draft.header.protocol_type != groups::consumer_protocol_type ||
      !draft.context.settings.server_assigns(draft.group_id)) {
    return false;
  }
  bool all_stock = true;
  draft.roster().each([&](const Member& member) {
    all_stock = all_stock && prefers_stock_assignor(*member.protocols);
  });
  return all_stock;
}

bool prefers_stock_assignor(const Protocols& protocols) {
  return !protocols.empty() && groups::is_stock_assignor(protocols.front().name);
}

void prepare_rebalance(Draft& draft, const Trigger& trigger) {
  Header& header = draft.header;
  if (header.is(GroupState::completing_rebalance)) {
    break_off_sync(draft);
  } else if (draft.roster().tally().pending_syncs() != 0) {
    draft.change_all(Change::syncs_forgotten);
  }
  draft.cancel_timer(Timer::sync);
  draft.context.host.info("group ", draft.group_id, ": rebalance after generation ",
                          header.generation, ": ", trigger.log_text);
  record_start(draft, trigger);
  draft.move_to(GroupState::preparing_rebalance);
  // A server-side assignor takes in later members without the delay.
  header.from_empty = header.from_empty && !awaits_server_assignment(draft);
  if (header.from_empty) {
    const std::int32_t delay_ms = draft.context.settings.initial_rebalance_delay_ms;
    header.initial_delay =
        InitialDelay{delay_ms, std::max(rebalance_timeout_ms(draft) - delay_ms, 0), false};
    return draft.start_timer(Timer::join, {}, delay_ms);
  }
  if (all_joined(draft)) return complete_join(draft);
  draft.start_timer(Timer::join, {}, rebalance_timeout_ms(draft));
}

void rebalance_or_complete_join(Draft& draft, const Trigger& trigger) {
  if (draft.header.is(GroupState::preparing_rebalance)) return maybe_complete_join(draft);
  prepare_rebalance(draft, trigger);
}

void maybe_complete_join(Draft& draft) {
  // The first join phase of a group lasts its time, so that others may come.
  if (!draft.header.from_empty) complete_if_all_joined(draft);
}

void complete_join(Draft& draft) {
  draft.cancel_timer(Timer::join);
  drop_absent(draft);
  if (!has_joined_leader(draft) && !draft.roster().empty()) {
    // Static members stay until their sessions end.
    draft.header.initial_delay.reset();
    return draft.start_timer(Timer::join, {}, rebalance_timeout_ms(draft));
  }
  draft.header.generation = draft.header.next_generation();
  draft.header.is_loaded = false;
  draft.roster().empty() ? become_empty(draft) : begin_sync(draft);
}

void remove_member(Draft& draft, std::string_view member_id) {
  const Member* member = draft.roster().find(member_id);
  if (member == nullptr) return;
  if (member->join) {
    draft.answer(*member->join, join_error(Error::unknown_member_id, {}, member->join->version));
  }
  if (member->sync) {
    draft.answer(*member->sync, sync_error(Error::unknown_member_id, member->sync->version));
  }
  const std::string id(member_id);
  draft.depart(id);
  elect_if_gone(draft, id);
}

void remove_pending(Draft& draft, std::string_view member_id) {
  draft.set_pending(member_id, false);
}

void overtake_join(Draft& draft, const Member& member, Error error) {
  if (!member.join) return;
  draft.answer(*member.join, join_error(error, member.id, member.join->version));
}

void overtake_sync(Draft& draft, const Member& member, Error error) {
  if (!member.sync) return;
  draft.answer(*member.sync, sync_error(error, member.sync->version));
}

void expel(Draft& draft, std::string_view member_id, std::string_view cause) {
  const std::int32_t generation = draft.header.generation;
  draft.context.settings.expulsions.add(draft.context.host,
                                        {draft.group_id, member_id, generation, generation, cause});
  remove_member(draft, member_id);
}

void on_session_end(Draft& draft, std::string_view member_id) {
  if (draft.is_pending(member_id)) {
    remove_pending(draft, member_id);
    return complete_if_all_joined(draft);
  }
  const Member* member = draft.roster().find(member_id);
  if (member == nullptr || member->is_heard()) return;
  const bool has_disconnected = draft.context.settings.timing.sessions().has_disconnected();
  const char* const detail = has_disconnected ? groups::disconnect_detail : "its session expired";
  expel(draft, member_id, detail);
  if (draft.header.is(GroupState::preparing_rebalance)) return complete_if_all_joined(draft);
  if (draft.header.is(GroupState::empty)) return;
  prepare_rebalance(draft, {has_disconnected ? "disconnect" : "timeout",
                            has_disconnected ? "a member disconnected" : "a session expired",
                            std::string(member_id), detail});
}

void on_join_end(Draft& draft) {
  Header& header = draft.header;
  if (!header.is(GroupState::preparing_rebalance)) return;
  if (!header.initial_delay || !header.initial_delay->extended ||
      header.initial_delay->remaining_ms == 0) {
    return complete_join(draft);
  }
  const InitialDelay last = *header.initial_delay;
  const std::int32_t delay_ms =
      std::min(draft.context.settings.initial_rebalance_delay_ms, last.remaining_ms);
  header.initial_delay =
      InitialDelay{delay_ms, std::max(last.remaining_ms - last.delay_ms, 0), false};
  draft.start_timer(Timer::join, {}, delay_ms);
}

void on_sync_end(Draft& draft) {
  const bool is_due =
      draft.header.is(GroupState::completing_rebalance) || draft.header.is(GroupState::stable);
  if (!is_due || draft.roster().tally().pending_syncs() == 0) return;
  std::vector<std::string> late;
  draft.roster().each([&](const Member& member) {
    if (member.sync_pending) late.push_back(member.id);
  });
  for (const std::string& id : late) {
    draft.cancel_timer(Timer::session, id);
    expel(draft, id, "it did not fetch its assignment in time");
  }
  prepare_rebalance(draft,
                    {"timeout", "members did not sync in time", late.empty() ? "" : late.front(),
                     "it did not fetch its assignment in time"});
}

std::string select_protocol(const RosterDraft& roster) {
  std::map<std::string_view, std::size_t> votes;
  roster.each([&](const Member& member) {
    for (const Protocol& protocol : *member.protocols) {
      if (!roster.tally().all_support(protocol.name)) continue;
      ++votes[protocol.name];
      break;
    }
  });
  const auto chosen =
      std::ranges::max_element(votes, {}, [](const auto& vote) { return vote.second; });
  if (chosen == votes.end()) {
    throw sdk::Failure(MUSTER_INTERNAL, "the members of a group have no protocol in common");
  }
  return std::string(chosen->first);
}

}  // namespace muster::classic
