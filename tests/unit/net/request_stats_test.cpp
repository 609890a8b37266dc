// ErrorScan against random responses of every API and version, and the tallies that use it.
#include "net/request_stats.hpp"

#include "net/error_scan.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/writer.hpp>

#include <gmock/gmock.h>

#include <random>
#include <thread>

namespace muster::host::request_stats_test {
namespace {

using protocol::FieldLayout;
using protocol::StructLayout;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;
using Codes = std::vector<std::int16_t>;

// A valid response with random content, and the error codes in it.
class RandomResponse {
 public:
  RandomResponse(const StructLayout& layout, std::int16_t version, std::mt19937& random)
      : version_(version), random_(random) {
    write_struct(layout);
    out_.flush();
  }

  // The body cut at random places. Records have no data, as if they were in a file.
  std::vector<muster_bytes> parts() {
    std::vector<muster_bytes> all;
    std::size_t at = 0;
    const auto cut_until = [&](std::size_t end) {
      while (at < end) {
        all.push_back({body.data() + at, std::min(below(9), end - at)});
        at += all.back().size;
      }
    };
    for (const auto& [start, size] : records_) {
      cut_until(start);
      all.push_back({nullptr, size});
      at += size;
    }
    cut_until(body.size());
    return all;
  }

  Buffer body;
  Codes codes;

 private:
  std::size_t below(std::size_t limit) { return random_() % limit; }

  void write_noise(std::size_t size) {
    for (std::size_t i = 0; i < size; ++i) out_.write_int8(static_cast<std::int8_t>(random_()));
  }

  void write_struct(const StructLayout& layout) {
    for (const FieldLayout& field : layout.fields) {
      if (field.tag < 0 && field.versions.contains(version_)) write_field(field);
    }
    if (!layout.flexible.contains(version_)) return;
    const auto tags = static_cast<std::uint32_t>(below(3));
    out_.write_uvarint(tags);
    for (std::uint32_t tag = 0; tag < tags; ++tag) {
      const std::size_t size = below(4);
      out_.write_tag(200 + tag, size);
      write_noise(size);
    }
  }

  void write_field(const FieldLayout& field) {
    const bool compact = field.flexible.contains(version_);
    const bool nullable = field.nullable.contains(version_);
    const bool is_null = nullable && below(3) == 0;
    std::size_t count = is_null ? 0 : 1;
    if (!field.array && field.kind == FieldLayout::Kind::structure) {
      if (nullable) out_.write_presence(!is_null, false);
    } else if (is_null && !field.array && field.kind == FieldLayout::Kind::string) {
      out_.write_nullable_string(std::nullopt, compact);
    } else if (is_null) {
      out_.write_null_count(compact);
    } else if (field.array) {
      count = below(4);
      out_.write_count(count, compact);
    }
    for (std::size_t i = 0; i < count; ++i) write_value(field, compact);
  }

  void write_value(const FieldLayout& field, bool compact) {
    const std::size_t size = below(8) == 0 ? 130 : below(4);
    if (field.kind == FieldLayout::Kind::structure) {
      write_struct(*field.structure);
    } else if (field.kind == FieldLayout::Kind::string) {
      out_.write_string(std::string(size, 'x'), compact);
    } else if (field.kind != FieldLayout::Kind::fixed) {
      out_.write_count(size, compact);
      out_.flush();
      if (field.kind == FieldLayout::Kind::records) records_.emplace_back(body.size(), size);
      write_noise(size);
    } else if (field.name.contains("Error")) {
      const auto code = static_cast<std::int16_t>(below(2) == 0 ? 0 : random_());
      out_.write_int16(code);
      if (code != 0 && (codes.empty() || codes.back() != code)) codes.push_back(code);
    } else {
      write_noise(field.width);
    }
  }

  std::int16_t version_;
  std::mt19937& random_;
  protocol::Writer out_{body};
  std::vector<std::pair<std::size_t, std::size_t>> records_;  // start and size
};

Codes found_in(const ErrorScan& scan, const std::vector<muster_bytes>& parts) {
  Codes codes;
  scan.find(parts, codes);
  return codes;
}

TEST(ErrorScan, FindsEveryCodeOfEveryApiAndVersionHoweverTheBodyIsCut) {
  std::mt19937 random(1);
  std::size_t codes = 0;
  for (const protocol::ApiInfo& api : protocol::all_apis()) {
    const StructLayout& layout = *protocol::response_layout(api.key);
    for (auto version = layout.versions.first; version <= layout.versions.last; ++version) {
      SCOPED_TRACE(std::string(api.name) + " v" + std::to_string(version));
      const ErrorScan scan(layout, version);
      for (int round = 0; round < 20; ++round) {
        RandomResponse response(layout, version, random);
        ASSERT_EQ(found_in(scan, {to_abi(Bytes(response.body))}), response.codes);
        ASSERT_EQ(found_in(scan, response.parts()), response.codes);
        codes += response.codes.size();

        const std::size_t kept = random() % (response.body.size() + 1);
        const Codes before_cut = found_in(scan, {{response.body.data(), kept}});
        ASSERT_EQ(std::ranges::mismatch(before_cut, response.codes).in1, before_cut.end());
      }
    }
  }
  EXPECT_GT(codes, 3000U);
}

TEST(ErrorScan, EndsAtOnceIfAnArrayClaimsMoreThanTheBodyHolds) {
  const ErrorScan scan(*protocol::response_layout(protocol::api::offset_commit), 2);
  const Buffer body{0x7f, 0xff, 0xff, 0xff, 0, 0, 0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 1, 0, 3};
  EXPECT_THAT(found_in(scan, {to_abi(Bytes(body))}), ElementsAre(3));
}

struct CountingClock : Clock {
  std::int64_t wall_ms() override { return 0; }
  std::int64_t monotonic_ms() override { return 0; }
  std::int64_t monotonic_us() override {
    ++reads;
    return now_us;
  }

  std::int64_t now_us = 0;
  int reads = 0;
};

// OffsetCommit v2 for one topic, with a partition for each code.
Buffer commit_response(const Codes& codes) {
  Buffer body;
  protocol::Writer out(body);
  out.write_count(1, false);
  out.write_string("t", false);
  out.write_count(codes.size(), false);
  for (const std::int16_t code : codes) {
    out.write_int32(0);
    out.write_int16(code);
  }
  out.flush();
  return body;
}

Answer answer_of(const Buffer& body) { return {AnswerKind::body, body, {}}; }

constexpr std::int16_t commit = protocol::api::offset_commit;

TEST(RequestStats, AResponseCountsOnceForEachErrorAndUnknownCodesShareOneSeries) {
  RequestStats stats;
  RequestTally& tally = stats.tally_of(nullptr);
  tally.answered({commit, 2}, answer_of(commit_response({3, 0, 3, 12, 3, -1})));
  tally.answered({commit, 2}, answer_of(commit_response({3, 200, -2, 32767, -32768})));
  tally.answered({commit, 2}, answer_of(commit_response({0, 0})));
  EXPECT_THAT(stats.totals().at(commit).errors,
              ElementsAre(Pair(ApiTotals::other_error, 1), Pair(-1, 1), Pair(3, 2), Pair(12, 1)));
}

TEST(RequestStats, ResponsesThatLeaveTogetherShareOneReadingOfTheClock) {
  RequestStats stats;
  RequestTally& tally = stats.tally_of(nullptr);
  CountingClock clock;
  clock.now_us = 400'000'000;
  for (const std::int64_t age_us : {50, 51, 400'000'000}) {
    tally.answered({commit, 2, clock.now_us - age_us}, answer_of(commit_response({})));
  }
  tally.answered({commit, 2}, {AnswerKind::none, {}, {}});
  tally.answered({commit, 2}, {AnswerKind::close, {}, {}});
  tally.stop_timing(clock);
  tally.stop_timing(clock);
  EXPECT_EQ(clock.reads, 1);
  const ApiTotals totals = stats.totals().at(commit);
  decltype(totals.latency_counts) expected{1, 1};
  expected.back() = 1;
  EXPECT_EQ(totals.latency_counts, expected);
  EXPECT_EQ(totals.latency_sum_us, 400'000'101U);
}

TEST(RequestStats, AResponseWithoutASchemaIsTimedButNotScanned) {
  RequestStats stats;
  RequestTally& tally = stats.tally_of(nullptr);
  CountingClock clock;
  for (const RequestStart start : {RequestStart{10'000, 0}, RequestStart{commit, 99}}) {
    tally.answered(start, answer_of(commit_response({3})));
    tally.stop_timing(clock);
    const ApiTotals totals = stats.totals().at(start.api_key);
    EXPECT_EQ(totals.latency_counts.front(), 1U);
    EXPECT_THAT(totals.errors, IsEmpty());
  }
}

TEST(RequestStats, AddsUpTheThreadsWhileTheyCount) {
  constexpr std::int16_t apis = 200;
  RequestStats stats;
  {
    std::array<std::jthread, 3> threads;
    for (std::jthread& thread : threads) {
      thread = std::jthread([&tally = stats.tally_of(&thread)] {
        for (int i = 0; i < apis * 50; ++i) tally.received(static_cast<std::int16_t>(i % apis));
      });
    }
    for (const auto& [key, totals] : stats.totals()) EXPECT_LE(totals.requests, 150U);
  }
  ASSERT_EQ(stats.totals().size(), std::size_t{apis});
  for (const auto& [key, totals] : stats.totals()) EXPECT_EQ(totals.requests, 150U);
}

}  // namespace
}  // namespace muster::host::request_stats_test
