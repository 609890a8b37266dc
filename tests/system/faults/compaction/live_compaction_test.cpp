// Compaction on a live host: a changelog, the mirror, a damaged log and kills.
#include "served.hpp"
#include "support/eventually.hpp"
#include "topics.hpp"

#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/describe_log_dirs_request.hpp>
#include <muster/protocol/messages/describe_log_dirs_response.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <gmock/gmock.h>

#include <fstream>
#include <map>
#include <random>

namespace muster::sockets::live_compaction_test {

using ::testing::HasSubstr;
using Pairs = std::vector<std::pair<std::string, std::string>>;

constexpr const char* eager = "log.cleaner.backoff.ms=5";

protocol::Uuid create_compacted(Client& client, std::string_view name, const Pairs& configs) {
  protocol::CreateTopicsRequest create;
  create.topics.push_back({name, 1, 1, {}, {{"cleanup.policy", "compact"}}});
  for (const auto& [config, value] : configs) create.topics[0].configs.push_back({config, value});
  const auto created = client.ask<protocol::CreateTopicsResponse>(create, 7);
  EXPECT_EQ(created.message.topics.at(0).error_code, 0);
  return created.message.topics.at(0).topic_id;
}

void write(Client& client, std::string_view topic, const Pairs& records) {
  protocol::BatchBuilder builder({});
  for (const auto& [key, value] : records) {
    builder.add({.key = protocol::as_bytes(key), .value = protocol::as_bytes(value)});
  }
  Buffer batch;
  builder.finish(batch);
  protocol::ProduceRequest request;
  request.acks = 1;
  request.topic_data.emplace_back().name = topic;
  request.topic_data[0].partition_data.emplace_back().records = Bytes(batch);
  const auto produced = client.ask<protocol::ProduceResponse>(request, 12);
  EXPECT_EQ(produced.message.responses.at(0).partition_responses.at(0).error_code, 0);
}

Pairs read(Client& client, std::string_view topic, std::int32_t partition = 0) {
  protocol::FetchRequest fetch;
  fetch.topics.emplace_back().topic = topic;
  auto& position = fetch.topics[0].partitions.emplace_back();
  position.partition = partition;
  position.partition_max_bytes = 1 << 20;
  for (Pairs records;;) {
    const auto fetched = client.ask<protocol::FetchResponse>(fetch, 12);
    const auto& data = fetched.message.responses.at(0).partitions.at(0);
    if (data.error_code != 0) throw std::runtime_error("a fetch failed");
    if (position.fetch_offset == data.high_watermark) return records;
    for (const auto& batch : protocol::Batches(data.records.value())) {
      EXPECT_TRUE(batch.validate());
      protocol::RecordReader reader(batch.records(), batch.record_count());
      for (protocol::Record record; reader.next(record);) {
        records.emplace_back(protocol::as_text(record.key.value()),
                             protocol::as_text(record.value.value()));
      }
      position.fetch_offset = batch.next_offset();
    }
  }
}

using testing::eventually;

std::vector<std::filesystem::path> segment_files(const Served& host, const protocol::Uuid& topic) {
  std::vector<std::filesystem::path> files;
  const auto folder = host.data_dir() / "embedded/log/segments" / topic.to_string() / "0";
  for (const auto& file : std::filesystem::directory_iterator(folder)) {
    if (file.path().extension() == ".log") files.push_back(file.path());
  }
  std::ranges::sort(files);
  return files;
}

TEST(LiveCompaction, AChangelogOfOneKeyShrinks) {
  const Served host({"log.retention.check.interval.ms=200"});
  Client client(host.port());
  const protocol::Uuid id = create_compacted(
      client, "changelog", {{"segment.bytes", "1048576"}, {"min.cleanable.dirty.ratio", "0.01"}});
  for (int i = 0; i < 100; ++i) write(client, "changelog", {{"k", std::string(100'000, 'v')}});
  protocol::DescribeLogDirsRequest describe;
  describe.topics.emplace().push_back({"changelog", {0}});
  EXPECT_TRUE(eventually([&] {
    const auto dirs = client.ask<protocol::DescribeLogDirsResponse>(describe, 1);
    return dirs.message.results.at(0).topics.at(0).partitions.at(0).partition_size < 3'000'000;
  }));
  EXPECT_TRUE(eventually([&] {
    std::uintmax_t on_disk = 0;
    for (const auto& file : segment_files(host, id)) {
      std::error_code replaced;
      const std::uintmax_t size = std::filesystem::file_size(file, replaced);
      if (!replaced) on_disk += size;
    }
    return on_disk < 3'000'000;
  }));
  EXPECT_TRUE(
      eventually([&] { return host.metric("muster_log_cleaner_removed_records_total") >= 80; }));
}

TEST(LiveCompaction, TheMirroredOffsetsTopicKeepsTheLastCommit) {
  const Served host({eager, "internal.topics.mirror=true", "log.cleaner.max.compaction.lag.ms=20"});
  Client client(host.port());
  create_topic(client, "t", 1);
  find_loaded_coordinator(client, "g");
  for (int i = 1; i <= 50; ++i) {
    const std::string metadata = "commit " + std::to_string(i);
    protocol::OffsetCommitRequest commit;
    commit.group_id = "g";
    commit.topics.emplace_back().name = "t";
    commit.topics[0].partitions.push_back({0, i, -1, metadata});
    const auto committed = client.ask<protocol::OffsetCommitResponse>(commit, 8);
    ASSERT_EQ(committed.message.topics.at(0).partitions.at(0).error_code, 0);
  }
  Pairs records;
  ASSERT_TRUE(eventually([&] {
    records = read(client, "__consumer_offsets", 'g' % 50);
    return records.size() == 1;
  })) << records.size();
  EXPECT_THAT(records[0].second, HasSubstr("commit 50"));
}

TEST(LiveCompaction, ADamagedLogIsReportedAndTheOthersAreCompacted) {
  const Served host({eager});
  Client client(host.port());
  const Pairs configs{{"internal.segment.bytes", "1"}, {"min.cleanable.dirty.ratio", "0"}};
  const protocol::Uuid id = create_compacted(client, "damaged", configs);
  create_compacted(client, "whole", configs);
  write(client, "damaged", {{"k", "1"}, {"k", "2"}});
  const auto set_last_value = [path = segment_files(host, id).at(0)](char value) {
    std::fstream(path, std::ios::in | std::ios::out).seekp(-2, std::ios::end).put(value).flush();
  };
  const auto uncleanable = [&] { return host.metric("muster_log_cleaner_uncleanable_partitions"); };
  set_last_value('X');
  write(client, "damaged", {{"k", "3"}});
  ASSERT_TRUE(eventually([&] { return uncleanable() == 1; }));
  EXPECT_THAT(host.log(), HasSubstr("cannot compact topic=damaged partition=0, will retry: the "
                                    "batch at offset 0 is damaged"));
  write(client, "whole", {{"k", "1"}, {"k", "2"}});
  write(client, "whole", {{"k", "3"}});
  EXPECT_TRUE(eventually([&] { return read(client, "whole").size() == 2; }));

  set_last_value('2');
  ASSERT_TRUE(eventually([&] { return uncleanable() == 0; }));
  EXPECT_EQ(read(client, "damaged"), (Pairs{{"k", "2"}, {"k", "3"}}));
}

TEST(LiveCompaction, AThrottledPassDoesNotDelayTheStop) {
  const Served host({eager, "log.cleaner.io.max.bytes.per.second=1"});
  Client client(host.port());
  create_compacted(client, "t", {{"internal.segment.bytes", "1"}});
  for (int i = 0; i < 3; ++i) write(client, "t", {{"k", std::string(1000, 'v')}});
  EXPECT_TRUE(eventually([&] { return host.metric("muster_log_cleaner_io_bytes_total") > 0; }));
  EXPECT_EQ(read(client, "t").size(), 3U);
}

TEST(LiveCompaction, EveryKeysLastValueSurvivesKills) {
  const ScratchFolder data;
  std::mt19937 random(1);
  std::map<std::string, std::string> expected;
  for (int start = 0; start < 6; ++start) {
    Served host(
        {eager, "log.cleaner.dedupe.buffer.size=1024", "host.data_dir=" + data.path().string()});
    Client client(host.port());
    if (start == 0) {
      create_compacted(client, "t",
                       {{"internal.segment.bytes", "2000"}, {"min.cleanable.dirty.ratio", "0"}});
    }
    std::map<std::string, std::string> found;
    for (const auto& [key, value] : read(client, "t")) found[key] = value;
    ASSERT_EQ(found, expected);
    // Writes keep the cleaner busy, so the kill is likely to hit a pass.
    ASSERT_TRUE(eventually([&] {
      for (int i = 0; i < 100; ++i) {
        const std::string key = std::to_string(random() % 200);
        write(client, "t", {{key, "old"}, {key, expected[key] = std::to_string(random())}});
      }
      return host.metric("muster_log_cleaner_removed_records_total") > 0;
    }));
    host.kill();
  }
}

}  // namespace muster::sockets::live_compaction_test
