#include "runtime/history/history.hpp"

#include "runtime/bytes.hpp"

#include <algorithm>
#include <cassert>
#include <span>
#include <unordered_map>
#include <utility>

namespace muster::host {
namespace {

// Cuts between UTF-8 characters.
std::string_view within_text_limit(std::string_view text) {
  if (text.size() <= history_text_bytes) return text;
  std::size_t size = history_text_bytes;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xC0) == 0x80) --size;
  return text.substr(0, size);
}

std::size_t bytes_of(const History::Entry& entry) {
  constexpr std::size_t links = 3 * sizeof(void*);  // in the list and in the group
  return sizeof entry + links + entry.start.texts.bytes() + entry.result.texts.bytes() +
         entry.result.moves.capacity() * sizeof(RebalanceResult::Move);
}

}  // namespace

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
      moves_tasks((result.flags & MUSTER_MOVES_TASKS) != 0) {
  std::unordered_map<std::string_view, PackedTexts::Ref> known;
  const auto once = [&](muster_str text) {
    const auto [at, is_new] = known.try_emplace(from_abi(text));
    if (is_new) at->second = texts.add(at->first);
    return at->second;
  };
  const std::span listed(result.moves, std::min(result.listed_count, history_moves_per_entry));
  moves.reserve(listed.size());
  for (const muster_move& move : listed) {
    moves.push_back({once(move.topic), once(move.from), once(move.to), move.partition});
  }
  texts.shrink();
}

void History::start(std::string_view group, RebalanceStart start, std::int64_t now_ms) {
  Group& of = groups_[std::string(group)];
  if (of.entries.size() == history_entries_per_group) drop_oldest(of);
  of.entries.push_back(entries_.insert(entries_.end(), {&of, now_ms, -1, std::move(start), {}}));
  bytes_ += bytes_of(entries_.back());
  trim();
}

void History::assign(std::string_view group, RebalanceResult result) {
  Entry* const entry = newest(group, result.epoch);
  if (entry == nullptr || entry->result.is_known()) return;
  bytes_ -= bytes_of(*entry);
  entry->result = std::move(result);
  bytes_ += bytes_of(*entry);
  trim();
}

void History::settle(std::string_view group, std::int32_t epoch, std::int64_t now_ms) {
  Entry* const entry = newest(group, epoch);
  // The wall clock may have been set back.
  if (entry != nullptr && entry->settled_ms < 0) entry->settled_ms = std::max(now_ms, entry->at_ms);
}

void History::forget(std::string_view group) {
  const auto found = groups_.find(group);
  if (found == groups_.end()) return;
  while (!found->second.entries.empty()) drop_oldest(found->second);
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

void History::drop_oldest(Group& group) {
  bytes_ -= bytes_of(*group.entries.front());
  entries_.erase(group.entries.front());
  group.entries.erase(group.entries.begin());
  if (group.entries.empty()) group.entries.shrink_to_fit();
  ++group.dropped;
}

void History::trim() {
  while (bytes_ > max_bytes_) drop_oldest(*entries_.front().group);
}

}  // namespace muster::host
