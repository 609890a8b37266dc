#include "runtime/history/history.hpp"

#include "runtime/bytes.hpp"
#include "runtime/text_prefix.hpp"

#include <algorithm>
#include <cassert>
#include <span>
#include <utility>

#include <base/hash_index.hpp>

namespace muster::host {
namespace {

std::string_view within_text_limit(std::string_view text) {
  return text_prefix(text, history_text_bytes);
}

}  // namespace

std::size_t History::bytes_of(const Entry& entry) {
  constexpr std::size_t links = 3 * sizeof(void*);  // in the list and in the group
  return sizeof entry + links + entry.start.texts.bytes() + entry.result.texts.bytes() +
         entry.result.moves.capacity() * sizeof(RebalanceResult::Move) +
         (entry.action ? sizeof(OperatorAction) + entry.action->texts.bytes() +
                             entry.action->topics.capacity() * sizeof(PackedTexts::Ref)
                       : 0);
}

PackedTexts::Ref PackedTexts::add(std::string_view text) {
  const auto ref = static_cast<Ref>(bytes_.size());
  text = within_text_limit(text);
  bytes_.push_back(static_cast<char>(text.size()));
  bytes_.insert(bytes_.end(), text.begin(), text.end());
  return ref;
}

std::string_view PackedTexts::operator[](Ref ref) const {
  assert(ref < bytes_.size());
  return {bytes_.data() + ref + 1, static_cast<unsigned char>(bytes_[ref])};
}

RebalanceStart::RebalanceStart(const muster_rebalance_start& start)
    : type(texts.add(from_abi(start.type))),
      cause(texts.add(from_abi(start.cause))),
      member(texts.add(from_abi(start.member))),
      detail(texts.add(from_abi(start.detail))),
      epoch(start.epoch),
      member_count(start.member_count) {
  texts.shrink();
}

RebalanceResult::RebalanceResult(const muster_rebalance_result& result)
    : elapsed_us(result.elapsed_us),
      epoch(result.epoch),
      move_count(result.move_count),
      member_count(result.member_count),
      assignor(texts.add(from_abi(result.assignor))),
      build(texts.add(from_abi(result.build))),
      moves_tasks((result.flags & MUSTER_MOVES_TASKS) != 0) {
  base::HashIndex<PackedTexts::Ref, UINT32_MAX> known;
  // Most moves share two of their three names with the move before them.
  const auto once = [&](muster_str name, PackedTexts::Ref likely) {
    const std::string_view text = within_text_limit(from_abi(name));
    const auto matches = [&](PackedTexts::Ref ref) { return texts[ref] == text; };
    if (matches(likely)) return likely;
    const std::uint32_t hash = base::hash_of(text);
    PackedTexts::Ref ref = known.find(hash, matches);
    if (ref == UINT32_MAX) known.insert(hash, ref = texts.add(text));
    return ref;
  };
  const std::span listed(result.moves, std::min(result.listed_count, history_moves_per_entry));
  moves.reserve(listed.size());
  for (const muster_move& move : listed) {
    const Move last = moves.empty() ? Move{assignor, assignor, assignor, 0} : moves.back();
    moves.push_back({once(move.topic, last.topic), once(move.from, last.from),
                     once(move.to, last.to), move.partition});
  }
  texts.shrink();
}

void RebalanceResult::explain(std::span<const MoveReason> reasons) {
  std::map<std::string_view, PackedTexts::Ref> known;
  for (Move& move : moves) {
    const auto reason = std::ranges::find_if(reasons, [&](const MoveReason& one) {
      return one.partition == move.partition && one.topic == texts[move.topic];
    });
    if (reason == reasons.end() || reason->text.empty()) continue;
    const auto [at, is_new] = known.try_emplace(reason->text);
    if (is_new) at->second = texts.add(reason->text);
    move.reason = at->second;
  }
  texts.shrink();
}

OperatorAction::OperatorAction(const muster_operator_action& action)
    : kind(texts.add(from_abi(action.kind))),
      by(texts.add(from_abi(action.by))),
      subject(texts.add(from_abi(action.subject))),
      from(texts.add(from_abi(action.from))),
      to(texts.add(from_abi(action.to))) {
  const std::span listed(action.topics, std::min(action.topic_count, history_topics_per_action));
  topics.reserve(listed.size());
  for (const muster_str topic : listed) topics.push_back(texts.add(from_abi(topic)));
  texts.shrink();
}

History::Group& History::group_of(std::string_view id) {
  const auto [at, is_new] = groups_.try_emplace(std::string(id));
  if (is_new) {
    at->second.id = at->first;
    at->second.since_ms = since_ms_;
  }
  return at->second;
}

void History::add(Entry entry) {
  List& list = list_of(entry);
  entry.index = list.entries.empty() ? list.dropped : list.entries.back()->index + 1;
  if (list.entries.size() == history_entries_per_group) drop_oldest(list);
  list.entries.push_back(entries_.insert(entries_.end(), std::move(entry)));
  bytes_ += bytes_of(entries_.back());
  unsaved_[key_of(entries_.back())] = &entries_.back();
  trim();
}

void History::start(std::string_view group, RebalanceStart start, std::int64_t now_ms) {
  add({&group_of(group), now_ms, -1, std::move(start), {}});
}

void History::act(std::string_view group, OperatorAction action, std::int64_t now_ms) {
  add({&group_of(group), now_ms, -1, {}, {}, std::make_unique<OperatorAction>(std::move(action))});
  needs_saving_ = true;
}  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): the entry owns the action

void History::assign(std::string_view group, RebalanceResult result) {
  Entry* const entry = newest(group, result.epoch);
  if (entry == nullptr || entry->result.is_known()) return;
  bytes_ -= bytes_of(*entry);
  entry->result = std::move(result);
  bytes_ += bytes_of(*entry);
  unsaved_[key_of(*entry)] = entry;
  trim();
}

void History::settle(std::string_view group, std::int32_t epoch, std::int64_t now_ms) {
  Entry* const entry = newest(group, epoch);
  if (entry == nullptr || entry->settled_ms >= 0) return;
  // The wall clock may have been set back.
  entry->settled_ms = std::max(now_ms, entry->at_ms);
  unsaved_[key_of(*entry)] = entry;
  needs_saving_ = true;
}

void History::forget(std::string_view group) {
  const auto found = groups_.find(group);
  if (found == groups_.end()) return;
  while (!found->second.entries.empty()) drop_oldest(found->second);
  while (!found->second.actions.entries.empty()) drop_oldest(found->second.actions);
  groups_.erase(found);
}

const History::Group* History::find(std::string_view group) const {
  const auto found = groups_.find(group);
  return found == groups_.end() ? nullptr : &found->second;
}

History::Entry* History::newest(std::string_view group, std::int32_t epoch) {
  const Group* const of = find(group);
  if (of == nullptr || of->entries.empty()) return nullptr;
  Entry& entry = *of->entries.back();
  return entry.start.epoch == epoch ? &entry : nullptr;
}

void History::drop_oldest(List& list) {
  const Entry& oldest = *list.entries.front();
  bytes_ -= bytes_of(oldest);
  unsaved_[key_of(oldest)] = nullptr;
  list.dropped = oldest.index + 1;
  entries_.erase(list.entries.front());
  list.entries.erase(list.entries.begin());
  if (list.entries.empty()) list.entries.shrink_to_fit();
}

void History::trim() {
  while (bytes_ > max_bytes_) drop_oldest(list_of(entries_.front()));
}

}  // namespace muster::host
