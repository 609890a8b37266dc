// The latest rebalances and operators' actions of one shard's groups, within fixed limits. In the
// shard's turn only.
#pragma once

#include <muster/abi/history.h>

#include "runtime/bytes.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace muster::host {

inline constexpr std::size_t history_text_bytes = 255;  // longer strings are cut
inline constexpr std::uint32_t history_moves_per_entry = 100;
inline constexpr std::uint32_t history_topics_per_action = 100;
inline constexpr std::size_t history_entries_per_group = 50;  // of each list
inline constexpr std::size_t history_bytes_per_space = std::size_t{64} << 20;
inline constexpr std::int16_t history_record_type = 0x3080;

// Strings in one allocation, each after a byte that gives its length.
class PackedTexts {
 public:
  using Ref = std::uint32_t;

  Ref add(std::string_view text);
  [[nodiscard]] std::string_view operator[](Ref ref) const;
  [[nodiscard]] std::size_t bytes() const { return bytes_.capacity(); }
  void shrink() { bytes_.shrink_to_fit(); }

 private:
  std::vector<char> bytes_;
};

struct RebalanceStart {
  RebalanceStart() = default;
  explicit RebalanceStart(const muster_rebalance_start& start);

  PackedTexts texts;
  PackedTexts::Ref type = 0, cause = 0, member = 0, detail = 0;
  std::int32_t epoch = 0;
  std::uint32_t member_count = 0;
};

// An assignor's reason for moving a partition or task.
struct MoveReason {
  std::string_view topic;
  std::int32_t partition = 0;
  std::string_view text;
};

struct RebalanceResult {
  struct Move {
    PackedTexts::Ref topic, from, to;
    std::int32_t partition;
    PackedTexts::Ref reason = 0;  // 0 for none, since that is the assignor's name
  };

  RebalanceResult() = default;
  explicit RebalanceResult(const muster_rebalance_result& result);
  [[nodiscard]] bool is_known() const { return texts.bytes() != 0; }
  // Attaches the reasons to the moves that are listed.
  void explain(std::span<const MoveReason> reasons);
  [[nodiscard]] std::string_view reason_of(const Move& move) const {
    return move.reason == 0 ? std::string_view() : texts[move.reason];
  }

  PackedTexts texts;
  std::vector<Move> moves;
  std::int64_t elapsed_us = -1;
  std::int32_t epoch = 0;
  std::int32_t move_count = -1;
  std::uint32_t member_count = 0;
  PackedTexts::Ref assignor = 0, build = 0;  // valid only if is_known()
  bool moves_tasks = false;
};

struct OperatorAction {
  explicit OperatorAction(const muster_operator_action& action);

  PackedTexts texts;
  PackedTexts::Ref kind, by, subject, from, to;
  std::vector<PackedTexts::Ref> topics;  // empty if the plugin has listed none
};

class History {
 public:
  struct Group;
  struct Entry {
    Group* group;
    std::int64_t at_ms;
    std::int64_t settled_ms;  // -1: not yet
    RebalanceStart start;
    RebalanceResult result;
    std::unique_ptr<OperatorAction> action = nullptr;  // if set, it is no rebalance
    std::int64_t index = 0;                            // counts the entries of its list
  };
  // The two lists of a group are limited separately, so that rebalances do not displace actions.
  struct List {
    std::vector<std::list<Entry>::iterator> entries;  // the oldest first
    std::int64_t dropped = 0;
  };
  struct Group : List {
    List actions;
    std::string_view id;
    std::int64_t since_ms = 0;
  };

  // Beyond `max_bytes` of entries, the oldest ones of any group are dropped.
  History(std::int64_t since_ms, std::size_t max_bytes)
      : since_ms_(since_ms), max_bytes_(max_bytes) {}
  History(const History&) = delete;
  History& operator=(const History&) = delete;

  void start(std::string_view group, RebalanceStart start, std::int64_t now_ms);
  void assign(std::string_view group, RebalanceResult result);
  void settle(std::string_view group, std::int32_t epoch, std::int64_t now_ms);
  void act(std::string_view group, OperatorAction action, std::int64_t now_ms);
  void forget(std::string_view group);

  // The stored form, in history_records.cpp. A record that cannot be read is left out, since no
  // group depends on it.
  [[nodiscard]] static bool claims(Bytes key);
  void restore(Bytes key, Bytes value);
  void finish_restore(const std::function<bool(std::string_view group)>& exists);
  // Whether the changes are worth a commit of their own. Those of a rebalance in progress are not.
  [[nodiscard]] bool needs_saving() const { return needs_saving_; }
  // Writes the unsaved changes, as far as they fit into `max_bytes`. A null value is a tombstone.
  void save(std::uint64_t max_bytes,
            const std::function<void(muster_bytes key, muster_bytes value)>& write);

  // Returns null if the group has not rebalanced.
  [[nodiscard]] const Group* find(std::string_view group) const;
  [[nodiscard]] std::int64_t since_ms() const { return since_ms_; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  Entry* newest(std::string_view group, std::int32_t epoch);
  using Key = std::tuple<std::string, bool, std::int64_t>;  // the group, is an action, the index

  static Key key_of(const Entry& entry) {
    return {std::string(entry.group->id), entry.action != nullptr, entry.index};
  }
  static List& list_of(const Entry& entry) {
    return entry.action ? entry.group->actions : *entry.group;
  }
  static std::size_t bytes_of(const Entry& entry);
  Group& group_of(std::string_view id);
  void add(Entry entry);
  void drop_oldest(List& list);
  void trim();

  const std::int64_t since_ms_;
  const std::size_t max_bytes_;
  std::size_t bytes_ = 0;
  std::list<Entry> entries_;  // the oldest first
  std::map<std::string, Group, std::less<>> groups_;
  std::map<Key, const Entry*> unsaved_;  // null for one that was dropped
  bool needs_saving_ = false;
};

}  // namespace muster::host
