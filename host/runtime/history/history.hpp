// The latest rebalances of one shard's groups, within fixed limits. In the shard's turn only.
#pragma once

#include <muster/abi/history.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

inline constexpr std::size_t history_text_bytes = 255;  // longer strings are cut
inline constexpr std::uint32_t history_moves_per_entry = 100;
inline constexpr std::size_t history_entries_per_group = 50;
inline constexpr std::size_t history_bytes_per_space = std::size_t{64} << 20;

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
  explicit RebalanceStart(const muster_rebalance_start& start);

  PackedTexts texts;
  PackedTexts::Ref type, cause, member, detail;
  std::int32_t epoch;
  std::uint32_t member_count;
};

struct RebalanceResult {
  struct Move {
    PackedTexts::Ref topic, from, to;
    std::int32_t partition;
  };

  RebalanceResult() = default;
  explicit RebalanceResult(const muster_rebalance_result& result);
  [[nodiscard]] bool is_known() const { return texts.bytes() != 0; }

  PackedTexts texts;
  std::vector<Move> moves;
  std::int64_t elapsed_us = -1;
  std::int32_t epoch = 0;
  std::int32_t move_count = -1;
  std::uint32_t member_count = 0;
  PackedTexts::Ref assignor = 0;  // valid only if is_known()
  bool moves_tasks = false;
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
  };
  struct Group {
    std::vector<std::list<Entry>::iterator> entries;  // the oldest first
    std::int64_t dropped = 0;
  };

  // Beyond `max_bytes` of entries, the oldest ones of any group are dropped.
  History(std::int64_t since_ms, std::size_t max_bytes)
      : since_ms_(since_ms), max_bytes_(max_bytes) {}
  History(const History&) = delete;
  History& operator=(const History&) = delete;

  void start(std::string_view group, RebalanceStart start, std::int64_t now_ms);
  void assign(std::string_view group, RebalanceResult result);
  void settle(std::string_view group, std::int32_t epoch, std::int64_t now_ms);
  void forget(std::string_view group);

  // Returns null if the group has not rebalanced.
  [[nodiscard]] const Group* find(std::string_view group) const;
  [[nodiscard]] std::int64_t since_ms() const { return since_ms_; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

 private:
  Entry* newest(std::string_view group, std::int32_t epoch);
  void drop_oldest(Group& group);
  void trim();

  const std::int64_t since_ms_;
  const std::size_t max_bytes_;
  std::size_t bytes_ = 0;
  std::list<Entry> entries_;  // the oldest first
  std::map<std::string, Group, std::less<>> groups_;
};

}  // namespace muster::host
