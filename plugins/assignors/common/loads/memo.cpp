#include "memo.hpp"

#include <base/stable_hash.hpp>

#include <algorithm>
#include <bit>
#include <initializer_list>
#include <span>
#include <string_view>
#include <utility>

namespace muster::lag_aware {
namespace {

bool are_amounts(std::initializer_list<float> values) {
  return std::ranges::all_of(values, [](float value) { return value >= 0 && value < 1e18F; });
}

// The records follow as arrays: members, topics, and the partitions of each topic in turn.
struct Header {
  std::uint32_t format = 3;
  std::uint32_t members = 0;
  std::uint32_t topics = 0;
  float cold_cost = 0;
  std::int64_t observed_ms = 0;

  [[nodiscard]] bool is_valid() const {
    return format == Header().format && observed_ms > 0 && are_amounts({cold_cost});
  }
};

// Padding would make equal memos differ.
static_assert(sizeof(Header) == 24 && sizeof(MemberRecord) == 104 && sizeof(TopicRecord) == 16 &&
              sizeof(PartitionRecord) == 16);

// Fills `out` from the start of `bytes`, or with the defaults if that has no valid records.
template <class Record>
bool read_records(sdk::Bytes bytes, std::span<Record> out) {
  if (bytes.size() < out.size_bytes()) return false;
  std::ranges::copy(std::as_bytes(bytes.first(out.size_bytes())),
                    std::as_writable_bytes(out).begin());
  if (std::ranges::all_of(out, &Record::is_valid)) return true;
  std::ranges::fill(out, Record());
  return false;
}

template <class Record>
bool take(sdk::Bytes& bytes, std::size_t count, std::vector<Record>& out) {
  if (bytes.size() / sizeof(Record) < count) return false;
  out.resize(count);
  return read_records(std::exchange(bytes, bytes.subspan(count * sizeof(Record))), std::span(out));
}

template <class Record>
void append(std::vector<std::uint8_t>& out, std::span<const Record> records) {
  const auto* const first = reinterpret_cast<const std::uint8_t*>(records.data());
  out.insert(out.end(), first, first + records.size_bytes());
}

// Calls `match(index, former_index)` for each record whose key is among the former ones.
template <class Record>
void match_keys(const std::vector<Record>& records, const std::vector<Record>& former,
                const auto& match) {
  std::vector<std::pair<std::uint64_t, std::size_t>> sorted;
  for (std::size_t index = 0; index < records.size(); ++index) {
    const std::uint64_t key = records[index].key;
    if (index < former.size() && former[index].key == key) {
      match(index, index);
      continue;
    }
    if (sorted.empty()) {
      for (const Record& one : former) sorted.emplace_back(one.key, sorted.size());
      std::ranges::sort(sorted);
    }
    const auto at = std::ranges::lower_bound(sorted, std::pair(key, std::size_t{0}));
    if (at != sorted.end() && at->first == key) match(index, at->second);
  }
}

}  // namespace

bool MemberRecord::is_valid() const {
  return are_amounts({since_sighting,       since_change, since_measured, silence,
                      commit_gap,           delay,        former_delay,   speed,
                      measured_for,         steady_speed, peak,           capacity,
                      worst_delay,          window.doubt, window.seconds, recovery,
                      window.least_backlog, warms_for,    expected_speed, rests_for});
}

bool TopicRecord::is_valid() const { return are_amounts({weight}); }

float PartitionRecord::last() const {
  return std::bit_cast<float>(static_cast<std::uint32_t>(last_rate) << 16U);
}

void PartitionRecord::set_last(float value) {
  last_rate = static_cast<std::uint16_t>(std::bit_cast<std::uint32_t>(value) >> 16U);
}

bool PartitionRecord::is_valid() const { return are_amounts({rate, last()}); }

Memo::Memo(const Input& input) : is_known(input.member_count), partitions(input.owners.size()) {
  members.reserve(input.member_count);
  for (const std::string_view key : input.member_keys)
    members.push_back({.key = base::stable_hash(key)});
  for (std::size_t t = 0; t < input.topics.size(); ++t)
    topics.push_back(
        {base::stable_hash(input.topics[t]), input.topic_first[t + 1] - input.topic_first[t]});

  sdk::Bytes rest = input.memo;
  std::vector<Header> header;
  std::vector<MemberRecord> old_members;
  std::vector<TopicRecord> old_topics;
  if (!take(rest, 1, header) || header[0].observed_ms > input.now_ms ||
      !take(rest, header[0].members, old_members) || !take(rest, header[0].topics, old_topics)) {
    return;
  }
  observed_ms = header[0].observed_ms;
  cold_cost = header[0].cold_cost;
  match_keys(members, old_members, [&](std::size_t member, std::size_t old) {
    members[member] = old_members[old];
    is_known[member] = true;
  });
  std::vector<std::size_t> first{0};
  for (const TopicRecord& topic : old_topics) first.push_back(first.back() + topic.partitions);
  match_keys(topics, old_topics, [&](std::size_t topic, std::size_t old) {
    topics[topic].weight = old_topics[old].weight;
    if (first[old] > rest.size() / sizeof(PartitionRecord)) return;
    const std::size_t count = std::min(topics[topic].partitions, old_topics[old].partitions);
    read_records(rest.subspan(first[old] * sizeof(PartitionRecord)),
                 std::span(partitions).subspan(input.topic_first[topic], count));
  });
}

std::vector<std::uint8_t> Memo::bytes() const {
  const std::size_t essential =
      sizeof(Header) + std::span(members).size_bytes() + std::span(topics).size_bytes();
  if (essential > MUSTER_MEMO_MAX) return {};
  std::span kept(partitions);
  if (essential + kept.size_bytes() > MUSTER_MEMO_MAX) kept = {};
  const Header header{.members = static_cast<std::uint32_t>(members.size()),
                      .topics = static_cast<std::uint32_t>(topics.size()),
                      .cold_cost = cold_cost,
                      .observed_ms = observed_ms};
  std::vector<std::uint8_t> out;
  out.reserve(essential + kept.size_bytes());
  append(out, std::span(&header, 1));
  append(out, std::span(members));
  append(out, std::span(topics));
  append(out, kept);
  return out;
}

}  // namespace muster::lag_aware
