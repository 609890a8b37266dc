// Which export a name means if several plugins have one of that name.
#include "config/export_names.hpp"

#include "config/config_reader.hpp"
#include "config/option_value.hpp"

#include <muster/abi/partition_assignor.h>
#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>

#include <gmock/gmock.h>

namespace muster::host::export_names_test {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using Plugins = std::vector<std::pair<std::string, Provider>>;

constexpr const char* partitions = MUSTER_IFACE_PARTITION_ASSIGNOR;
constexpr const char* shares = MUSTER_IFACE_SHARE_ASSIGNOR;
constexpr const char* tasks = MUSTER_IFACE_TASK_ASSIGNOR;

ExportNames all_exporting(const char* interface_id, const char* name, const Plugins& plugins) {
  ExportNames names;
  for (const auto& [plugin, provider] : plugins) names.add(interface_id, plugin, name, provider);
  return names;
}

// Which of two plugins, in this order, has the bare name.
std::string winner(const char* interface_id, const char* name, Provider first, Provider second) {
  const ExportNames names =
      all_exporting(interface_id, name, {{"first", first}, {"second", second}});
  for (const ExportNames::Entry& entry : names.entries()) {
    EXPECT_EQ(names.find(interface_id, entry.name), &entry);
    EXPECT_EQ(names.find(interface_id, names.selector(entry)), &entry);
    EXPECT_EQ(names.find(interface_id, names.unique_name(entry)), &entry);
  }
  const std::string meant = names.find(interface_id, name)->name;
  return meant.substr(0, meant.find('/'));
}

TEST(AssignorNames, AUsersAssignorHasTheBareNameInAnyOrder) {
  const std::vector<std::pair<const char*, const char*>> built_in{
      {partitions, "range"},    {partitions, "spread"}, {partitions, "uniform"},
      {partitions, "weighted"}, {shares, "pooled"},     {shares, "simple"},
      {tasks, "balanced"},      {tasks, "sticky"}};
  for (const auto& [kind, name] : built_in) {
    for (const Provider shipped : {Provider::built_in_by_path, Provider::built_in}) {
      EXPECT_EQ(winner(kind, name, Provider::user, shipped), "first") << name;
      EXPECT_EQ(winner(kind, name, shipped, Provider::user), "second") << name;
    }
    EXPECT_EQ(winner(kind, name, Provider::built_in, Provider::built_in_by_path), "second") << name;
  }
}

TEST(AssignorNames, DefaultsAndKafkasClassesMeanTheBuiltInOne) {
  constexpr const char* kafka_class = "org.apache.kafka.coordinator.group.assignor.UniformAssignor";
  ExportNames names = all_exporting(partitions, "uniform", {{"mine", Provider::user}});
  EXPECT_EQ(names.built_in_name(partitions, "uniform"), "uniform");
  EXPECT_EQ(names.resolve(partitions, kafka_class).value(), "uniform");
  names.add(partitions, "stock", "uniform", Provider::built_in);
  names.add(partitions, "stock", "range", Provider::built_in);
  EXPECT_EQ(names.built_in_name(partitions, "uniform"), "stock/uniform");
  EXPECT_EQ(names.built_in_name(partitions, "range"), "range");
  EXPECT_EQ(names.built_in_name(partitions, "absent"), "absent");
  EXPECT_EQ(names.resolve(partitions, kafka_class).value(), "stock/uniform");
  EXPECT_EQ(names.ambiguity(partitions, kafka_class), "");
}

// Groups store these names, and a change of either would reassign them.
TEST(AssignorNames, ALaterBuiltInLeavesTheStoredNamesOfAUsersAssignorAsTheyWere) {
  const ExportNames names =
      all_exporting(shares, "pooled", {{"stock", Provider::built_in}, {"mine", Provider::user}});
  EXPECT_EQ(names.resolve(shares, "pooled").value(), "pooled");
  EXPECT_FALSE(names.find(shares, "mine/pooled")->is_qualified);
  EXPECT_THAT(names.choices(shares), ElementsAre("pooled", "stock/pooled"));
  EXPECT_THAT(names.ambiguity(shares, "pooled"), HasSubstr("means mine/pooled, not stock/pooled"));
}

TEST(AssignorNames, AmongTheUsersPluginsTheFirstWins) {
  EXPECT_EQ(winner(partitions, "mine", Provider::user, Provider::user), "first");
}

TEST(AssignorNames, AnotherKindOfAssignorIsNoRival) {
  ExportNames names = all_exporting(partitions, "uniform", {{"stock", Provider::built_in}});
  names.add(tasks, "mine", "uniform", Provider::user);
  EXPECT_EQ(names.selector(names.entries().back()), "uniform");
  EXPECT_EQ(names.ambiguity(tasks, "uniform"), "");
  EXPECT_EQ(names.find(tasks, "stock/uniform"), nullptr);
}

TEST(AssignorNames, ARequestCountsForItsOwnTextOrElseForTheFirstOfItsName) {
  const std::vector<std::string> entries{"mine/range", "range", "mine/uniform", "uniform/uniform"};
  EXPECT_EQ(entry_for_request(entries, "range"), &entries[1]);
  EXPECT_EQ(entry_for_request(entries, "uniform"), &entries[2]);
  EXPECT_EQ(entry_for_request(entries, "uniform/uniform"), &entries[3]);
  EXPECT_EQ(entry_for_request(entries, "range/range"), nullptr);
}

// The plugins of a host with this file, in a release whose defaults have a plugin `pooled`.
std::vector<std::string> plugins_with(std::string_view file) {
  constexpr std::string_view defaults =
      "[[plugin]]\nname = 'spread'\nid = 'org.muster.spread'\noptional = true\n"
      "[[plugin]]\nname = 'pooled'\nid = 'org.muster.pooled'\noptional = true\n";
  HostConfig config;
  ConfigErrors errors;
  ConfigReader reader(config, errors, {});
  reader.read_defaults(parse_toml(defaults, builtin_source).value());
  reader.read(parse_toml(file, "c.toml").value());
  reader.finish();
  std::vector<std::string> all;
  all.reserve(config.plugins.size());
  for (const PluginDefinition& plugin : config.plugins) {
    all.push_back(plugin.name + "=" + plugin.path.string());
  }
  return all;
}

TEST(AssignorNames, ALaterDefaultPluginTakesNeitherTheNameNorThePlaceOfAUsersPlugin) {
  EXPECT_THAT(plugins_with("[[plugin]]\npath = '/pooled.py'\n[[plugin]]\npath = '/spread.py'\n"),
              ElementsAre("spread=", "pooled=/pooled.py", "spread-2=/spread.py"));
  EXPECT_THAT(
      plugins_with("[[plugin]]\npath = '/a.so'\n[[plugin]]\nname = 'pooled'\npath = '/b.so'\n"),
      ElementsAre("spread=", "a=/a.so", "pooled=/b.so"));
  EXPECT_THAT(plugins_with("[[plugin]]\nname = 'pooled'\ndeadline_ms = 5\n"),
              ElementsAre("spread=", "pooled="));
}

// A default plugin that is not optional would rename a user's plugin of its name.
TEST(AssignorNames, EveryDefaultPluginThatALaterReleaseAddsIsOptional) {
  const HostConfig config = load_config({}).value();
  std::vector<std::string> keeping;
  for (const PluginDefinition& plugin : config.plugins) {
    if (!always_gives_way(plugin)) keeping.push_back(plugin.name);
  }
  EXPECT_EQ(
      join_list(keeping),
      "offsets,classic,consumer,streams,share,transactions,uniform,range,spread,lag-aware,"
      "weighted,failover,sticky,rack-aware,task-balance,share-simple,rocksdb,memory,embedded");
}

TEST(AssignorNames, APluginsProviderFollowsFromItsIdAndItsPath) {
  const Origin file{"c.toml", 1};
  const Origin defaults{builtin_source, 1};
  const auto provider = [](const char* id, const char* path, const Origin& origin) {
    return provider_of({"name", id, path, true, true, origin}, id);
  };
  EXPECT_EQ(provider("org.muster.x", "", defaults), Provider::built_in);
  EXPECT_EQ(provider("org.muster.x", "", file), Provider::built_in);
  EXPECT_EQ(provider("org.muster.x", "/x.so", file), Provider::built_in_by_path);
  EXPECT_EQ(provider("org.muster.x", "/x.jar", file), Provider::user);
  EXPECT_EQ(provider("org.example.x", "", file), Provider::user);
}

}  // namespace muster::host::export_names_test
