// The persistent index behind the topic snapshots of the host and the embedded broker.
#include <muster/sdk/topic_index.hpp>

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <ranges>
#include <string>

namespace muster::topic_index_test {

struct Id {
  std::array<std::uint64_t, 2> bytes;
};
struct Topic {
  std::string name;
  Id id;
};
using Index = sdk::TopicIndex<Topic, &Topic::name, &Topic::id>;
using Model = std::map<std::string, Index::Pointer>;

TEST(TopicIndex, EveryCopyKeepsItsTopicsWhileLaterCopiesChange) {
  std::mt19937 random(1);
  Index index;
  Model model;
  std::vector<Index::Pointer> created;
  std::vector<std::pair<Index, Model>> versions(1);
  for (std::uint64_t step = 1; step <= 5000; ++step) {
    const std::string name = std::to_string(random() % 1500);
    if (random() % 3 == 0) {
      index.erase(name);
      model.erase(name);
    } else {
      model[name] = created.emplace_back(std::make_shared<Topic>(Topic{name, {{0, step}}}));
      index.put(created.back());
    }
    if (step < 100) {
      ASSERT_TRUE(std::ranges::equal(index.all(), std::views::values(model)));
    }
    if (step % 500 == 0) versions.emplace_back(index, model);
  }
  for (const auto& [copy, expected] : versions) {
    EXPECT_EQ(copy.size(), expected.size());
    EXPECT_TRUE(std::ranges::equal(copy.all(), std::views::values(expected)));
    for (const Index::Pointer& topic : created) {
      const Topic* named =
          expected.contains(topic->name) ? expected.at(topic->name).get() : nullptr;
      ASSERT_EQ(copy.by_name(topic->name), named);
      ASSERT_EQ(copy.by_id(topic->id), named == topic.get() ? named : nullptr);
    }
  }
}

TEST(TopicIndex, AChangedCopySharesNearlyAllEntriesWithTheOriginal) {
  Index index;
  std::vector<std::weak_ptr<const Topic>> topics;
  for (std::uint64_t i = 0; i < 2000; ++i) {
    const auto topic = std::make_shared<Topic>(Topic{std::to_string(i), {{0, i}}});
    topics.emplace_back(topic);
    index.put(topic);
  }
  Index changed = index;
  changed.erase("7");
  EXPECT_LE(std::ranges::count_if(topics, [](const auto& topic) { return topic.use_count() > 1; }),
            8);
  index = changed;
  EXPECT_TRUE(topics[7].expired());
}

TEST(HashTrie, ValuesWithTheSameHashStayDistinct) {
  sdk::HashTrie<int> trie;
  for (int value = 0; value < 40; ++value) trie.insert(7, value);
  trie.erase(7, 20);
  for (int value = 0; value < 40; ++value) {
    EXPECT_EQ(trie.find(7, [&](int held) { return held == value; }) != nullptr, value != 20);
  }
}

}  // namespace muster::topic_index_test
