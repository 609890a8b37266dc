#include "held.hpp"

#include <gmock/gmock.h>
#include <muster/protocol/reader.hpp>

#include <algorithm>
#include <array>
#include <sstream>

namespace muster::share {
namespace {

std::string_view name_of(DeliveryState state) {
  constexpr std::array<std::string_view, 5> names{"available", "acquired", "acknowledged",
                                                  "archiving", "archived"};
  return names.at(static_cast<std::size_t>(state));
}

template <class... Parts>
std::string join(const Parts&... parts) {
  std::ostringstream text;
  (text << ... << parts);
  return text.str();
}

void append(std::string& to, std::string_view separator, std::string_view more) {
  if (!to.empty()) to += separator;
  to += more;
}

}  // namespace

std::string text_of(const std::vector<StateBatch>& batches) {
  std::string text;
  for (const StateBatch& one : batches) {
    append(text, ", ",
           join(one.first_offset, "-", one.last_offset, " ", name_of(one.delivery_state), " x",
                one.delivery_count));
  }
  return text;
}

Held::Held(std::int64_t start_offset, std::vector<StateBatch> stored)
    : partition(SharePartition::load(start_offset, stored).value()) {}

void Held::apply(const PartitionChanges& changes) {
  const auto read = read_changes(to_bytes(changes));
  ASSERT_TRUE(read.has_value());
  ASSERT_EQ(*read, changes);
  ASSERT_TRUE(partition.apply(*read));
}

std::string Held::acquire(std::string_view member, std::vector<FetchedBatch> fetched) {
  limits.fetch_offset = partition.next_fetch_offset();
  limits.locked_until_ms = now_ms + lock_ms;
  partition.acquire(member, limits, fetched, acquisition);
  apply(acquisition.changes);
  std::string text;
  for (const AcquiredRecords& one : acquisition.records) {
    append(text, " ", join(one.first_offset, "-", one.last_offset, "x", one.delivery_count));
  }
  return text;
}

std::string Held::acknowledge(std::string_view member, std::initializer_list<Acked> batches) {
  std::vector<AcknowledgeBatch> views;
  for (const Acked& one : batches) views.push_back({one.first_offset, one.last_offset, one.types});
  rules.locked_until_ms = now_ms + lock_ms;
  const protocol::Error error = partition.acknowledge(member, views, rules, outcome);
  if (error == protocol::Error::none) {
    apply(outcome.changes);
    return "";
  }
  EXPECT_TRUE(outcome.changes.empty());
  EXPECT_TRUE(outcome.write.batches.empty());
  EXPECT_TRUE(outcome.dead_letters.empty());
  if (error == protocol::Error::invalid_request) return "INVALID_REQUEST";
  return error == protocol::Error::invalid_record_state ? "INVALID_RECORD_STATE" : "another";
}

void Held::release(std::string_view member) {
  partition.release(member, rules, outcome);
  apply(outcome.changes);
}
void Held::expire(std::int64_t at_ms) {
  partition.expire(at_ms, rules, outcome);
  apply(outcome.changes);
}
void Held::move_log_start(std::int64_t offset) {
  PartitionChanges changes;
  partition.move_log_start(offset, changes);
  apply(changes);
}
void Held::letters_sent(std::int64_t first_offset, std::int64_t last_offset) {
  const DeadLetters letters[] = {{first_offset, last_offset, 0, false}};
  partition.letters_sent(letters, outcome);
  apply(outcome.changes);
}

std::string Held::text() const {
  protocol::Buffer bytes;
  {
    protocol::Writer out(bytes);
    partition.write(out);
  }
  protocol::Reader in(bytes);
  const std::int64_t start = in.read_int64();
  const std::int64_t end = in.read_int64();
  in.read_int64();
  std::string text;
  for (std::int32_t batches = in.read_count(true, 1); batches > 0; --batches) {
    in.read_int64();
    const std::int64_t last = in.read_int64();
    const bool is_gap = in.read_bool();
    std::string before;
    std::int64_t first_before = 0;
    const auto close = [&](std::int64_t to) {
      if (before.empty() || to < start) return;
      append(text, ", ", join(std::max(first_before, start), "-", to, " ", before));
    };
    for (std::int32_t runs = in.read_count(true, 1); runs > 0; --runs) {
      const std::int64_t first = in.read_int64();
      close(first - 1);
      const auto state = static_cast<DeliveryState>(in.read_int8());
      const std::int16_t count = in.read_int16();
      std::string of(is_gap ? "gap" : name_of(state));
      if (state == DeliveryState::acquired) {
        in.read_int64();
        of += join(" ", in.read_string(true));
        in.read_int32();  // the node of its session
      }
      before = of + join(" x", count);
      first_before = first;
    }
    close(last);
  }
  EXPECT_TRUE(in.ok() && in.remaining() == 0);
  return join(start, "-", end, ": ", text);
}

std::string Held::written() const { return text_of(outcome.write.batches); }

std::string Held::letters() const {
  std::string text;
  for (const DeadLetters& one : outcome.dead_letters) {
    append(text, ", ",
           join(one.first_offset, "-", one.last_offset, " x", one.delivery_count, " ",
                one.rejected ? "rejected" : "exhausted"));
  }
  return text;
}

}  // namespace muster::share
