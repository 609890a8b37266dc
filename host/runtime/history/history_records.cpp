// The stored form of a history: one record for each entry, as docs/storage-formats.md describes.
#include "runtime/history/history.hpp"

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

#include <algorithm>
#include <optional>

namespace muster::host {
namespace history_records {
namespace {

constexpr std::int16_t value_version = 0;

void write_texts(protocol::Writer& out, const PackedTexts& texts,
                 std::initializer_list<PackedTexts::Ref> refs) {
  for (const PackedTexts::Ref ref : refs) out.write_string(texts[ref], true);
}

void write_value(protocol::Writer& out, const History::Entry& entry) {
  out.write_int16(value_version);
  out.write_int64(entry.group->since_ms);
  out.write_int64(entry.at_ms);
  if (const OperatorAction* action = entry.action.get()) {
    write_texts(out, action->texts,
                {action->kind, action->by, action->subject, action->from, action->to});
    for (const PackedTexts::Ref topic : action->topics) write_texts(out, action->texts, {topic});
    return;
  }
  const RebalanceStart& start = entry.start;
  const RebalanceResult& result = entry.result;
  out.write_int64(entry.settled_ms);
  out.write_int32(start.epoch);
  write_texts(out, start.texts, {start.type, start.cause, start.member, start.detail});
  out.write_int32(static_cast<std::int32_t>(start.member_count));
  out.write_bool(result.is_known());
  if (!result.is_known()) return;
  write_texts(out, result.texts, {result.assignor});
  out.write_int64(result.elapsed_us);
  out.write_int32(static_cast<std::int32_t>(result.member_count));
  out.write_int32(result.move_count);
  out.write_bool(result.moves_tasks);
  out.write_count(result.moves.size(), true);
  for (const RebalanceResult::Move& move : result.moves) {
    write_texts(out, result.texts, {move.topic, move.from, move.to});
    out.write_int32(move.partition);
  }
  const bool has_reasons = std::ranges::any_of(
      result.moves, [](const RebalanceResult::Move& move) { return move.reason != 0; });
  if (result.texts[result.build].empty() && !has_reasons) return;
  write_texts(out, result.texts, {result.build});
  if (!has_reasons) return;
  for (const RebalanceResult::Move& move : result.moves) {
    out.write_string(result.reason_of(move), true);
  }
}

// The elements of a braced list are evaluated in order.
void read_entry(protocol::Reader& in, bool is_action, History::Entry& entry) {
  const auto text = [&] { return to_abi(in.read_string(true)); };
  const auto count = [&] { return static_cast<std::uint32_t>(in.read_int32()); };
  entry.at_ms = in.read_int64();
  if (is_action) {
    muster_operator_action action{0, text(), text(), text(), text(), text(), nullptr, 0};
    std::vector<muster_str> topics;
    while (in.ok() && in.remaining() != 0 && topics.size() < history_topics_per_action) {
      topics.push_back(text());
    }
    action.topics = topics.data();
    action.topic_count = static_cast<std::uint32_t>(topics.size());
    entry.action = std::make_unique<OperatorAction>(action);
    return;
  }
  entry.settled_ms = in.read_int64();
  entry.start = RebalanceStart(
      muster_rebalance_start{0, in.read_int32(), text(), text(), text(), text(), count()});
  if (!in.read_bool()) return;
  muster_rebalance_result result{0,
                                 entry.start.epoch,
                                 text(),
                                 in.read_int64(),
                                 count(),
                                 in.read_int32(),
                                 nullptr,
                                 0,
                                 in.read_bool() ? MUSTER_MOVES_TASKS : 0U,
                                 {}};
  std::vector<muster_move> moves;
  for (std::int32_t left = in.read_count(true, 1); left > 0 && in.ok(); --left) {
    moves.push_back({text(), text(), text(), in.read_int32()});
  }
  if (in.remaining() != 0) result.build = text();
  result.moves = moves.data();
  result.listed_count = static_cast<std::uint32_t>(moves.size());
  entry.result = RebalanceResult(result);
  if (in.remaining() == 0) return;
  std::vector<MoveReason> reasons;
  reasons.reserve(moves.size());
  for (const muster_move& move : moves) {
    reasons.push_back({from_abi(move.topic), move.partition, in.read_string(true)});
  }
  entry.result.explain(reasons);
}

}  // namespace
}  // namespace history_records

bool History::claims(Bytes key) {
  return protocol::Reader(key).read_int16() == history_record_type;
}

void History::restore(Bytes key, Bytes value) {
  protocol::Reader in_key(key);
  in_key.read_int16();
  in_key.read_string(false);
  const std::string_view id = in_key.read_string(false);
  const bool is_action = in_key.read_bool();
  Entry entry{nullptr, 0, -1, {}, {}, nullptr, in_key.read_int64()};
  protocol::Reader in(value);
  if (in.read_int16() != history_records::value_version) return;
  const std::int64_t since_ms = in.read_int64();
  history_records::read_entry(in, is_action, entry);
  if (!in_key.ok() || !in.ok() || entry.index < 0 || entry.index > INT64_MAX / 2) return;
  entry.group = &group_of(id);
  entry.group->since_ms = since_ms;
  List& list = list_of(entry);
  bytes_ += bytes_of(entry);
  list.entries.push_back(entries_.insert(entries_.end(), std::move(entry)));
}

void History::finish_restore(const std::function<bool(std::string_view group)>& exists) {
  entries_.sort([](const Entry& a, const Entry& b) { return a.at_ms < b.at_ms; });
  std::vector<std::string> gone;
  for (auto& [id, group] : groups_) {
    if (!exists(id)) gone.push_back(id);
    for (List* list : {static_cast<List*>(&group), &group.actions}) {
      std::ranges::sort(list->entries, {}, [](auto entry) { return entry->index; });
      if (!list->entries.empty()) list->dropped = list->entries.front()->index;
      while (list->entries.size() > history_entries_per_group) drop_oldest(*list);
    }
  }
  for (const std::string& id : gone) forget(id);
  trim();
}

void History::save(std::uint64_t max_bytes,
                   const std::function<void(muster_bytes key, muster_bytes value)>& write) {
  needs_saving_ = false;
  std::erase_if(unsaved_, [&](const auto& change) {
    const auto& [group, is_action, index] = change.first;
    Buffer key;
    Buffer value;
    {
      protocol::Writer out(key);
      out.write_int16(history_record_type);
      out.write_string({}, false);
      out.write_string(group, false);
      out.write_bool(is_action);
      out.write_int64(index);
    }
    if (change.second != nullptr) {
      protocol::Writer out(value);
      history_records::write_value(out, *change.second);
    }
    if (key.size() + value.size() > max_bytes) return false;
    max_bytes -= key.size() + value.size();
    write(to_abi(Bytes(key)), change.second == nullptr ? muster_bytes{} : to_abi(Bytes(value)));
    return true;
  });
}

}  // namespace muster::host
