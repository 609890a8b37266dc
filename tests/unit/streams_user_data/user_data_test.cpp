// SubscriptionInfo and AssignmentInfo against bytes that Kafka Streams' classes made.
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include <common/assignment_info.hpp>
#include <common/subscription_info.hpp>
#include "user_data_vectors.hpp"

namespace muster::streams {
namespace {

using protocol::Buffer;
using std::to_string;
using testing::user_data_vectors;
using Texts = std::vector<std::string>;

// The functions named `text` print what UserData.java prints.
std::string list(const Texts& elements) {
  std::string out;
  for (const std::string& element : elements) out += (out.empty() ? "" : ", ") + element;
  return "[" + out + "]";
}

std::string sorted_list(Texts elements) {
  std::ranges::sort(elements);
  return list(elements);
}

std::string text(const std::string& bytes) {
  std::string out;
  for (const std::uint8_t byte : protocol::as_bytes(bytes)) {
    out += {"0123456789abcdef"[byte / 16], "0123456789abcdef"[byte % 16]};
  }
  return out;
}

std::string text(std::int64_t number) { return to_string(number); }
std::string text(AssignorError error) { return to_string(static_cast<int>(error)); }
std::string text(const HostInfo& at) { return text(at.host) + ":" + text(at.port); }
std::string text(ClassicTask task) { return text(task.subtopology) + "_" + text(task.partition); }

std::string text(const PartitionsByTopic& partitions) {
  Texts all;
  for (const auto& [topic, numbers] : partitions) {
    for (const std::int32_t number : numbers) all.push_back(topic + ":" + text(number));
  }
  return sorted_list(all);
}

template <class Key, class Value>
std::string text(const std::map<Key, Value>& map) {
  Texts all;
  all.reserve(map.size());
  for (const auto& [key, value] : map) all.push_back(text(key) + "=" + text(value));
  return sorted_list(all);
}

std::string text(const SubscriptionInfo& info) {
  return text(info.latest_supported_version) + " " + info.process_id_text() + " " +
         text(info.endpoint) + " " + text(info.task_offset_sums) + " " + text(info.error) + " " +
         text(info.client_tags);
}

std::string text(const AssignmentInfo& info) {
  Texts active;
  active.reserve(info.active_tasks.size());
  for (const ClassicTask task : info.active_tasks) active.push_back(text(task));
  return text(info.commonly_supported_version) + " " + list(active) + " " +
         text(info.standby_tasks) + " " + text(info.partitions_by_host) + " " +
         text(info.standby_partitions_by_host) + " " + text(info.error) + " " +
         text(info.next_rebalance_ms);
}

template <class Info>
void expect_kafkas_meaning(const std::string& kind, const std::string& format) {
  for (const auto& vector : user_data_vectors(kind)) {
    SCOPED_TRACE(vector.input);
    const Buffer bytes = vector.bytes();
    const auto info = Info::decode(bytes);
    if (vector.meaning.starts_with("version")) {
      ASSERT_FALSE(info);
      EXPECT_EQ(info.error().kind, FormatError::Kind::other_version);
      EXPECT_EQ(info.error().reason,
                format + " has " + vector.meaning + ", but only version 11 is supported");
    } else if (vector.meaning == "named") {
      ASSERT_FALSE(info);
      EXPECT_EQ(info.error().kind, FormatError::Kind::named_topology);
    } else {
      ASSERT_TRUE(info) << info.error().reason;
      EXPECT_EQ(text(*info), vector.meaning);
      for (std::size_t size = 0; size < bytes.size(); ++size) {
        const auto cut = Info::decode({bytes.data(), size});
        ASSERT_FALSE(cut) << size;
        EXPECT_EQ(cut.error().kind, FormatError::Kind::malformed) << size;
      }
    }
  }
}

TEST(StreamsUserData, SubscriptionsMeanWhatTheyMeanToKafkaAndTruncatedOnesAreMalformed) {
  expect_kafkas_meaning<SubscriptionInfo>("subscription", "SubscriptionInfo");
}

TEST(StreamsUserData, AssignmentsMeanWhatTheyMeanToKafkaAndTruncatedOnesAreMalformed) {
  expect_kafkas_meaning<AssignmentInfo>("assignment", "AssignmentInfo");
}

TEST(StreamsUserData, SubscriptionsAreEncodedToKafkasBytes) {
  int compared = 0;
  for (const auto& vector : user_data_vectors("subscription")) {
    const auto info = SubscriptionInfo::decode(vector.bytes());
    if (!info) continue;
    EXPECT_EQ(info->encode(), vector.bytes()) << vector.meaning;
    ++compared;
  }
  EXPECT_EQ(compared, 60);
}

// Kafka numbers the topics of the host maps in hash order, so bytes are equal only for one topic.
TEST(StreamsUserData, AssignmentsAreEncodedToKafkasBytesButForTheOrderOfTheDictionary) {
  int compared = 0;
  for (const auto& vector : user_data_vectors("assignment")) {
    const auto info = AssignmentInfo::decode(vector.bytes());
    if (!info) continue;
    const Buffer ours = info->encode();
    EXPECT_EQ(ours.size(), vector.bytes().size()) << vector.meaning;
    EXPECT_TRUE(AssignmentInfo::decode(ours).value() == *info) << vector.meaning;
    if (!vector.meaning.contains("only:")) continue;
    EXPECT_EQ(ours, vector.bytes()) << vector.meaning;
    ++compared;
  }
  EXPECT_GE(compared, 20);
}

TEST(StreamsUserData, ActiveTasksFollowTheOrderInWhichTheClientSortsPartitions) {
  const auto line = user_data_vectors("order").front();
  std::istringstream words(line.input + " " + line.meaning);
  // Tasks descend while partitions ascend, and each task has two partitions that lie far apart.
  std::map<ClassicTask, PartitionsByTopic> tasks;
  PartitionsByTopic partitions;
  std::vector<ClassicTask> expected;
  for (std::string word; words >> word;) {
    const std::size_t colon = word.find(':');
    expected.push_back({6 - static_cast<std::int32_t>(expected.size() % 7), 0});
    for (PartitionsByTopic* into : {&tasks[expected.back()], &partitions}) {
      (*into)[word.substr(0, colon)].insert(std::stoi(word.substr(colon + 1)));
    }
  }
  ASSERT_EQ(expected.size(), 14U);
  AssignmentInfo info;
  EXPECT_EQ(info.assign_active(tasks), partitions);
  EXPECT_EQ(info.active_tasks, expected);
}

TEST(StreamsUserData, EndpointsAreSplitAsKafkaSplitsThem) {
  for (const auto& vector : user_data_vectors("endpoint")) {
    const Buffer endpoint = vector.bytes();
    const auto host = HostInfo::parse(protocol::as_text(endpoint));
    EXPECT_EQ(host ? text(*host) : "refused", vector.meaning) << protocol::as_text(endpoint);
  }
  // StreamsGroupHeartbeat has 16 bits for a port.
  EXPECT_FALSE(HostInfo::parse("host:65536"));
}

TEST(StreamsUserData, AnyHostNameIsEncodedSoThatJavaCanReadIt) {
  AssignmentInfo info;
  info.partitions_by_host = {{{"a\xFF", 1}, {}}, {{std::string(40000, '\0'), 2}, {{"none", {}}}}};
  const std::map<HostInfo, PartitionsByTopic> expected{{{"a\xEF\xBF\xBD", 1}, {}},
                                                       {{std::string(32767, '\0'), 2}, {}}};
  EXPECT_TRUE(AssignmentInfo::decode(info.encode()).value().partitions_by_host == expected);
}

TEST(StreamsUserData, MalformedDataIsRefusedWithItsCause) {
  const auto cause = [](const AssignmentInfo& info, std::size_t from_end = 0, int byte = 0) {
    Buffer bytes = info.encode();
    if (from_end > 0) bytes[bytes.size() - from_end] = static_cast<std::uint8_t>(byte);
    const auto decoded = AssignmentInfo::decode(bytes);
    return decoded ? "accepted" : decoded.error().reason.substr(29);
  };
  AssignmentInfo info;
  info.standby_partitions_by_host[{"h", 1}]["t"] = {0};
  EXPECT_EQ(cause(info), "accepted");
  EXPECT_EQ(cause(info, 16, 0x80), "negative partition");
  EXPECT_EQ(cause(info, 17, 1), "topic index is not in the dictionary");
  EXPECT_EQ(cause(info, 24, 0x7F), "array longer than the frame");
  EXPECT_EQ(cause(info, 29, 0xF0), "string is not modified UTF-8");
  info.standby_tasks[{0, 0}][std::string(250, 't')] = {0};
  EXPECT_EQ(cause(info), "topic name longer than 249 bytes");
  info.active_tasks = {{-1, 0}};
  EXPECT_EQ(cause(info), "negative task id");

  SubscriptionInfo subscription;
  subscription.task_offset_sums[{0, -1}] = 0;
  EXPECT_EQ(SubscriptionInfo::decode(subscription.encode()).error().reason,
            "SubscriptionInfo is malformed: negative task id");
  // A newer client may change everything after the two versions.
  EXPECT_EQ(SubscriptionInfo::decode(Buffer{0, 0, 0, 12, 0, 0, 0, 12}).error().kind,
            FormatError::Kind::other_version);
}

}  // namespace
}  // namespace muster::streams
