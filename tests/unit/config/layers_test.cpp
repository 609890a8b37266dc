// How the defaults, a file, the environment and the command line combine, and Kafka's spellings.
#include "config/container.hpp"
#include "config/environment.hpp"
#include "config/host_config.hpp"
#include "config/listener_settings.hpp"
#include "config/option_value.hpp"
#include "config/properties.hpp"
#include "config/rebind.hpp"
#include "support/paths.hpp"
#include "support/scratch_folder.hpp"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

namespace muster::host::layers_test {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::FieldsAre;
using ::testing::HasSubstr;

std::string plugin_names(const HostConfig& config) {
  std::vector<std::string> names;
  names.reserve(config.plugins.size());
  for (const PluginDefinition& plugin : config.plugins) names.push_back(plugin.name);
  return join_list(names);
}

const PluginDefinition& plugin_named(const HostConfig& config, const std::string& name) {
  const auto at = std::ranges::find(config.plugins, name, &PluginDefinition::name);
  return config.plugins.at(static_cast<std::size_t>(at - config.plugins.begin()));
}

class Layers : public ::testing::Test {
 protected:
  HostConfig load(const std::string& text) {
    source_.file = folder_.write(name_, text);
    auto config = load_config(source_);
    EXPECT_TRUE(config) << config.error().to_string();
    return config.value_or(HostConfig{});
  }
  std::string complaint(const std::string& text) {
    source_.file = folder_.write(name_, text);
    const auto config = load_config(source_);
    return config ? "" : config.error().to_string();
  }

  muster::testing::ScratchFolder folder_;
  std::string name_ = "c.toml";
  ConfigSource source_;
};

constexpr const char* own_storage =
    "[[plugin]]\nname = 's'\nid = 'x.s'\n[[plugin]]\nname = 'b'\nid = 'x.b'\n";
constexpr const char* own_binding = "[bind]\nstore = 's'\nbroker = 'b'\n";

class InTheImage : public Layers {
 protected:
  InTheImage() { source_.environment = {"MUSTER_CONTAINER_VOLUME=" + volume_.string()}; }
  void put(const std::filesystem::path& file) const {
    std::filesystem::create_directories((volume_ / file).parent_path());
    std::ofstream(volume_ / file).put('1');
  }
  HostConfig with_data_dir(const std::filesystem::path& folder) {
    return load("[host]\ndata_dir = '" + folder.string() + "'\n");
  }
  std::string listener(const std::string& file) {
    const ListenerConfig first = load(file).listeners.at(0);
    const std::uint16_t port = first.advertised.port;
    return first.bind.host + ":" + std::to_string(first.bind.port) + " " + first.advertised.host +
           ":" + (port == 0 ? "BOUND" : std::to_string(port));
  }

  std::filesystem::path volume_ = folder_.write("c.toml", "").parent_path() / "volume";
};

TEST_F(InTheImage, TheListenersDefaultsYieldToEveryLayer) {
  EXPECT_EQ(listener(""), "0.0.0.0:9092 localhost:BOUND");
  EXPECT_THAT(load("").options, ::testing::Each(::testing::Field(
                                    &ConfiguredValue::name, ::testing::Not(HasSubstr("VOLUME")))));
  EXPECT_EQ(listener("[listener]\nadvertised = 'muster:1'"), "0.0.0.0:9092 muster:1");
  EXPECT_EQ(listener("[[listener]]\nname = 'A'\nbind = '0.0.0.0:7'"), "0.0.0.0:7 localhost:BOUND");
  EXPECT_THAT(container_warnings(load("")), ElementsAre());
  EXPECT_THAT(container_warnings(load("[listener]\nbind = '127.0.0.1:7'")),
              ElementsAre(HasSubstr("cannot reach")));
  source_.sets = {"listener.bind=0.0.0.0:8"};
  EXPECT_EQ(listener(""), "0.0.0.0:8 localhost:BOUND");
  source_.environment.emplace_back("MUSTER_LISTENER_ADVERTISED=far:9");
  EXPECT_EQ(listener("[listener]\nadvertised = 'muster:1'"), "0.0.0.0:8 far:9");
  EXPECT_EQ(load("").admin.value_or(Address{}).host, "127.0.0.1");
}

TEST_F(InTheImage, TheDataIsFoundInEitherPlace) {
  const auto inner = volume_ / "data";
  EXPECT_EQ(with_data_dir(volume_).data_dir, volume_);
  EXPECT_EQ(with_data_dir(inner).data_dir, inner);
  put("data/.lock");
  EXPECT_EQ(with_data_dir(volume_ / "").data_dir, inner);
  EXPECT_EQ(with_data_dir(volume_ / "own").data_dir, volume_ / "own");
  source_.sets = {"host.data_dir=" + volume_.string()};
  EXPECT_EQ(load("").data_dir, volume_);
  source_.sets = {};
  put(".lock");
  EXPECT_EQ(with_data_dir(volume_).data_dir, volume_);
  EXPECT_EQ(with_data_dir(inner).data_dir, inner);
  EXPECT_THAT(container_warnings(with_data_dir(inner)), ElementsAre(HasSubstr("both")));
  std::filesystem::remove_all(inner);
  EXPECT_EQ(with_data_dir(inner).data_dir, volume_);
}

TEST_F(InTheImage, ACommandFindsTheSocketFromAnyDirectory) {
  EXPECT_EQ(folder_of_local_host(load("")), "data");
  put("data/muster.sock");
  EXPECT_EQ(folder_of_local_host(load("")), volume_ / "data");
  EXPECT_EQ(folder_of_local_host(with_data_dir("/other")), "/other");
}

std::string bound_names(const HostConfig& config) {
  std::string names = config.bind.broker.name + "," + config.bind.store.name;
  for (const BoundName& group : config.bind.groups) names += "," + group.name;
  return names;
}

TEST_F(Layers, OnlyTheEmbeddedBrokerGetsTheTransactionCoordinatorByDefault) {
  const std::string own_broker =
      "[[plugin]]\nname = 'b'\nid = 'org.example.b'\n[bind]\nbroker = 'b'\n";
  EXPECT_EQ(load("").bind.groups.back().name, "transactions");
  EXPECT_EQ(load(own_broker).bind.groups.back().name, "share");
  EXPECT_EQ(load(own_broker + "groups = ['transactions']\n").bind.groups.size(), 1U);
  const HostConfig gateway = load("[options]\nupstream.bootstrap.servers = ['kafka:9092']\n");
  EXPECT_EQ(gateway.bind.groups.back().name, "share");
  EXPECT_FALSE(plugin_names(gateway).contains("transactions"));
}

TEST_F(Layers, AnUpstreamAndAClusterNameReplaceOnlyTheDefaultPlugins) {
  source_.sets = {"upstream.bootstrap.servers=kafka:9092"};
  source_.environment = {"MUSTER_CLUSTER_NAME=c"};
  const std::string groups = "[bind]\ngroups = 'offsets,transactions'\n";
  EXPECT_EQ(bound_names(load(groups)), "gateway,kafka,upstream-offsets");
  EXPECT_EQ(bound_names(load(groups + "store = 'memory'\nbroker = 'b'\n" + own_storage)),
            "b,memory,offsets,transactions");
  EXPECT_EQ(plugin_bound_by(cluster_name_option), plugin_named(load(""), "kafka").id);
}

TEST_F(Layers, TheRulesOfAFileGiveOtherPluginsThePlaceOfTheBuiltInOnes) {
  const std::string rules =
      "[[plugin]]\nname = 'shared'\npath = '/s.so'\n"
      "[[rebind]]\nif_set = 'upstream.bootstrap.servers'\nreplace.embedded = 'x.relay'\n"
      "remove = ['share']\n"
      "[[rebind]]\nif_set = 'cluster.name'\nreplace.'org.muster.store.rocksdb' = 'shared'\n";
  EXPECT_EQ(bound_names(load(rules)), bound_names(load("")));
  source_.sets = {"upstream.bootstrap.servers=kafka:9092", "cluster.name=c"};
  const HostConfig config = load(rules);
  EXPECT_EQ(bound_names(config), "relay,shared,offsets,classic,consumer,streams");
  EXPECT_THAT(plugin_names(config), EndsWith(",share-pooled,memory,shared,relay"));
  EXPECT_EQ(plugin_named(config, "relay").id, "x.relay");
  EXPECT_EQ(plugin_named(config, "relay").origin.line, 4);
}

TEST_F(Layers, AMistakeInARuleIsNamed) {
  for (const auto& [text, message] : std::map<std::string, std::string>{
           {"[rebind]", ":1: 'rebind' must be an array of tables: [[rebind]]"},
           {"[[rebind]]\nifset = 'a'", ":2: unknown key 'ifset' of a [[rebind]]; did you mean"},
           {"[[rebind]]\nif_set = 1", ":2: 'if_set' of a [[rebind]] must be a name"},
           {"[[rebind]]\nremove = 'share'", ":2: 'remove' of a [[rebind]] must be a list"},
           {"[[rebind]]\nreplace.x.y = 'z'", "with each id in quotes"},
           {"[[rebind]]\nreplace.embeded = 'z'",
            "'embeded', which no [[plugin]] defines; did you mean 'embedded'?"}}) {
    EXPECT_THAT(complaint(text), HasSubstr(message));
  }
}

TEST_F(Layers, OnlyDefaultsFalseDropsTheDefaults) {
  const HostConfig config = load(std::string("defaults = false\n") + own_storage + own_binding);
  EXPECT_EQ(plugin_names(config), "s,b");
  EXPECT_FALSE(config.admin);
  EXPECT_TRUE(config.bind.groups.empty());
  EXPECT_FALSE(config.plugins[0].binds_groups);

  const std::string standard = "b,s,offsets,classic,consumer,streams,share";
  EXPECT_EQ(bound_names(load(std::string(own_storage) + own_binding)), standard);
  EXPECT_TRUE(load(std::string(own_storage) + own_binding).admin);
  EXPECT_TRUE(load(std::string("defaults = true\n") + own_storage + own_binding).admin);
  source_.sets = {"bind.store=s", "bind.broker=b"};
  EXPECT_EQ(bound_names(load(own_storage)), standard);
}

TEST_F(Layers, AnEmptyFileIsTheBuiltInConfiguration) {
  const HostConfig config = load("");
  const auto built_in = load_config({});
  ASSERT_TRUE(built_in);
  EXPECT_EQ(plugin_names(config), plugin_names(*built_in));
  EXPECT_EQ(config.admin, (Address{"127.0.0.1", 9644}));
  EXPECT_EQ(config.bind.store.name, "rocksdb");
  EXPECT_TRUE(config.options.empty());
}

TEST_F(Layers, ADefaultPluginIsChangedByItsNameOrId) {
  const HostConfig config = load(
      "[[plugin]]\nname = 'share'\nenabled = 'false'\n"
      "[[plugin]]\nid = 'org.muster.assignor.uniform'\ndeadline_ms = '70'\n"
      "[[plugin]]\nname = 'range'\npath = '/mine.so'\n");
  EXPECT_EQ(plugin_names(config), plugin_names(load("")));
  EXPECT_FALSE(plugin_named(config, "share").enabled);
  EXPECT_EQ(plugin_named(config, "uniform").assignors.deadline_ms, 70);
  EXPECT_EQ(plugin_named(config, "range").path, "/mine.so");
  EXPECT_EQ(plugin_named(config, "range").id, "");
  EXPECT_THAT(complaint("[[plugin]]\nname = 'shar'\nenabled = false\n"),
              EndsWith("plugin 'shar' needs an id or a path; did you mean 'share'?"));
}

TEST_F(Layers, ANameIsDerivedAndReplacesNothing) {
  source_.plugins = {"/b/libmine.so", "/library/library.so", "/my plugin.so.1", "/host.so"};
  EXPECT_THAT(plugin_names(load("[[plugin]]\npath = '/a/libmine.so'\n[[plugin]]\nid = 'x.y.z'\n"
                                "[[plugin]]\npath = '/sticky.so'\n")),
              EndsWith(",embedded,mine,z,sticky-2,mine-2,library,my_plugin,host-2"));
}

TEST_F(Layers, AnAddedGroupProtocolIsBoundUnlessTheGroupsAreListed) {
  const std::string added = "[[plugin]]\npath = '/p.so'\n";
  EXPECT_TRUE(plugin_named(load(added), "p").binds_groups);
  EXPECT_FALSE(plugin_named(load(added + "[bind]\ngroups = 'offsets'\n"), "p").binds_groups);
}

TEST_F(Layers, EachOverridesTheOneBefore) {
  source_.environment = {"MUSTER_HOST_WORKERS=5", "MUSTER_HOST_THREADS=5", "MUSTER_NODE_ID=5"};
  source_.sets = {"host.threads=7"};
  const HostConfig config =
      load("[host]\ndata_dir = 'd'\nworkers = 3\nthreads = 3\n[options]\nnode.id = 3\n");
  EXPECT_EQ(config.data_dir, "d");
  EXPECT_EQ(config.workers, 5U);
  EXPECT_EQ(config.node_id, 5);
  EXPECT_EQ(config.threads, 7U);

  source_.environment = {"MUSTER_HOST_WORKERS=many"};
  EXPECT_EQ(complaint(""), "MUSTER_HOST_WORKERS: 'host.workers' must be an integer");
}

TEST_F(Layers, AVariableReachesAListenerByItsName) {
  source_.environment = {"MUSTER_LISTENER_OUT_ADVERTISED=k:1", "MUSTER_LISTENER_BIND=h:2"};
  const HostConfig config = load("[[listener]]\nname = 'in'\n[[listener]]\nname = 'out'\n");
  EXPECT_EQ(config.listeners.at(0).bind, (Address{"h", 2}));
  EXPECT_EQ(config.listeners.at(1).advertised, (Address{"k", 1}));
}

TEST_F(Layers, ValuesMayBeSpelledAsForKafka) {
  const HostConfig config = load(
      "[listener]\nbind = 'PLAINTEXT://:9093'\nadvertised = 'PLAINTEXT://[::1]:9'\n"
      "[log]\nlevel = 'WARN'\n[host]\nthreads = '3'\ncheck_border = true\n"
      "[bind]\ngroups = 'offsets, consumer'\n[features]\ngroup.version = '0'\n"
      "[options]\nnode.id = '4'\n");
  EXPECT_EQ(config.listeners[0], (ListenerConfig{"PLAINTEXT", {"0.0.0.0", 9093}, {"::1", 9}}));
  EXPECT_EQ(config.log_level, LogLevel::warn);
  EXPECT_EQ(config.threads, 3U);
  EXPECT_TRUE(config.check_border);
  EXPECT_EQ(config.bind.groups.at(1).name, "consumer");
  EXPECT_EQ(config.features.at("group.version").level, 0);
  EXPECT_EQ(config.node_id, 4);
}

TEST_F(Layers, TildeIsTheHomeDirectoryUnlessThatPathExists) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the test has one thread
  ::setenv("HOME", "/h", 1);
  const HostConfig config = load("[host]\ndata_dir = '~/muster'\n[[plugin]]\npath = '~/p.so'\n");
  EXPECT_EQ(config.data_dir, "/h/muster");
  EXPECT_EQ(plugin_named(config, "p").path, "/h/p.so");

  const auto before = std::filesystem::current_path();
  std::filesystem::create_directories(folder_.path() / "~/muster");
  std::filesystem::current_path(folder_.path());
  EXPECT_EQ(expand_home("~/muster"), "~/muster");
  std::filesystem::current_path(before);
}

TEST_F(Layers, KafkasNamesAreAppliedInAnyTable) {
  for (const std::string table : {"", "[options]\n", "[host]\n", "[listener]\n"}) {
    const HostConfig config = load(table +
                                   "advertised.listeners = 'B://k:3'\nlog.dirs = '/d'\n"
                                   "listeners = ['A://h:1', 'B://:2']\nbroker.id = 8\n");
    EXPECT_THAT(config.listeners, ElementsAre(ListenerConfig{"A", {"h", 1}, {}},
                                              ListenerConfig{"B", {"0.0.0.0", 2}, {"k", 3}}));
    EXPECT_EQ(config.data_dir, "/d");
    EXPECT_EQ(config.node_id, 8);
  }
}

TEST_F(Layers, OptionsOfAFileThatStandsAloneAreLeftToItsPlugins) {
  const HostConfig config = load(std::string("defaults = false\n") + own_storage + own_binding +
                                 "[options]\nlog.dirs = '/d'\n");
  EXPECT_EQ(config.data_dir, "data");
  EXPECT_EQ(config.options.at(0).name, "log.dirs");
}

TEST_F(Layers, AMistakeNamesTheRemedy) {
  const std::pair<const char*, const char*> mistakes[] = {
      {"data_dir = 'd'", "did you mean 'host.data_dir' (data_dir under [host])?"},
      {"[host]\nlevel = 'info'", "did you mean 'log.level' (level under [log])?"},
      {"[listener]\nport = 1", "did you mean 'listener.bind' (bind under [listener])?"},
      {"num.partitions = 3", "'num.partitions'; if it is an option, put it under [options]"},
      {"log.retention.hours = 3", "put it under [options]"},
      {"[[plugin]]\nid = 'a'\ngroup.consumer.assignors = 'a'", "put it under [options]"},
      {"[[plugins]]\nid = 'a'", "write [[plugin]]"},
      {"listeners=PLAINTEXT://:1", "write text in quotes: listeners = \"PLAINTEXT://:1\""},
      {"[listener]\nbind = 'SSL://:1'", "uses SSL, which needs its 'certificate'"},
      {"[listener]\nbind = 'a:1,b:2'", "for several, use [[listener]]"},
      {"advertised.listeners = 'X://h:1'", "names 'X', but the listeners are PLAINTEXT"},
      {"log.dirs = '/a,/b'", "must name one directory"},
      {"broker.id = 1\n[options]\nnode.id = 2", "another name for 'node.id', which is 2"}};
  for (const auto& [text, remedy] : mistakes) EXPECT_THAT(complaint(text), HasSubstr(remedy));
}

TEST_F(Layers, AServerPropertiesIsReadWithoutItsController) {
  name_ = "server.properties";
  const HostConfig config = load(
      "# KRaft\r\nprocess.roles=broker,controller\r\nnode.id=1 \r\n"
      "listeners=PLAINTEXT://:9092,\\\r\n  CONTROLLER://:9093\r\n"
      "advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093\r\n"
      "controller.listener.names=CONTROLLER\r\nlog.dirs=/d\r\nlog.dir=/other\r\n"
      "listener.security.protocol.map=CONTROLLER:SSL,PLAINTEXT:PLAINTEXT,SSL:SSL\r\n");
  EXPECT_THAT(config.listeners,
              ElementsAre(ListenerConfig{"PLAINTEXT", {"0.0.0.0", 9092}, {"localhost", 9092}}));
  EXPECT_EQ(config.node_id, 1);
  EXPECT_EQ(config.data_dir, "/d");
  EXPECT_EQ(config.origins.at("host.data_dir").line, 8);
}

// The keys from `security` to `node_ports`, with file names relative to `folder`.
std::string security_of(ListenerConfig listener, const std::filesystem::path& folder) {
  for (auto* file : {&listener.tls.certificate, &listener.tls.key, &listener.tls.client_ca}) {
    if (file->is_absolute()) *file = "./" / file->lexically_relative(folder);
  }
  std::vector<std::string> texts;
  for (const std::string_view key : std::span(listener_keys).subspan(3, 6)) {
    texts.push_back(listener_text(listener, key));
  }
  return join_list(texts);
}

TEST_F(Layers, TheSecurityOfAListenerComesFromEveryLayer) {
  source_.environment = {"MUSTER_LISTENER_B_KEY=b.key", "MUSTER_ADMIN_TOKEN_FILE=token"};
  source_.sets = {"listener.B.security=sasl_ssl", "listener.B.node_ports=7:1"};
  const HostConfig config = load(
      "[[listener]]\nbind = 'SSL://:1'\ncertificate = 'a.pem'\nclient_ca = 'ca.pem'\n"
      "node_ports = ['1-3:100', ' 1001 : 103']\n"
      "[[listener]]\nname = 'B'\ncertificate = 'b.pem'\n[admin]\ncertificate = 'a.pem'");
  EXPECT_EQ(security_of(config.listeners.at(0), folder_.path()),
            "SSL,./a.pem,,./ca.pem,required,1-3:100,1001:103");
  EXPECT_EQ(security_of(config.listeners.at(1), folder_.path()),
            "SASL_SSL,./b.pem,b.key,,none,7:1");
  EXPECT_EQ(config.admin_tls.certificate, folder_.path() / "a.pem");
  EXPECT_EQ(config.admin_token_file, "token");
}

TEST_F(Layers, KafkasListenersKeepTheSecurityOfEarlierLayers) {
  source_.sets = {"listeners=A://:1,B://:2", "listener.B.security=SASL_PLAINTEXT",
                  "listener.security.protocol.map=PLAINTEXT:PLAINTEXT"};
  const HostConfig config = load("[listener]\nsecurity = 'SSL'\ncertificate = 'a.pem'");
  EXPECT_EQ(security_of(config.listeners.at(0), folder_.path()), "SSL,./a.pem,,,none,");
  EXPECT_EQ(security_of(config.listeners.at(1), folder_.path()), "SASL_PLAINTEXT,,,,none,");
}

TEST_F(Layers, AMistakeInAListenersSecurityIsNamed) {
  const std::pair<std::string, std::string> mistakes[] = {
      {"security = 'TLS'", "must be one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL"},
      {"certificate = 'a'", "has 'certificate', but uses PLAINTEXT"},
      {"security = 'SSL'\ncertificate = 'a'\nclient_auth = 'required'", "needs its 'client_ca'"},
      {"key = '-----BEGIN PRIVATE KEY'", "must name a file"},
      {"node_ports = '9100'", "FIRST_ID-LAST_ID:FIRST_PORT"},
      {"node_ports = '3-1:9100'", "FIRST_ID-LAST_ID:FIRST_PORT"},
      {"node_ports = '0-10:65530'", "between 1 and 65535"},
      {"node_ports = '1-3:100,3:200'", "node ids overlap"},
      {"node_ports = '1-3:100,4:102'", "ports overlap"},
      {"node_hosts = 'b.example.com'", "must contain {node} once"},
      {"node_hosts = 'b{node}.{node}.example.com'", "must contain {node} once"},
      {"node_hosts = 'b{node}.example.com:9092'", "without a port"},
      {"node_hosts = 'b{node}'", "at least one dot"},
      {"node_hosts = 'b_{node}.example.com'", "must be a DNS name"},
      {"node_hosts = '10.0.0.{node}'", "must be a DNS name"},
      {"node_hosts = 'b{node}.example.com'", "has 'node_hosts', but uses PLAINTEXT"},
      {"bind = 'SSL://:1'\ncertificate = 'a'\nnode_hosts = 'b{node}.x'\nnode_ports = '1:2'",
       "remove one of them"},
      {"bind = 'SSL://:1'\ncertificate = 'a'\nnode_hosts = 'b{node}.x'\nadvertised = 'B1.x:1'",
       "gives to node 1"},
      {"proxy_protocol_from = 'balancer.example.com'", "but has 'balancer.example.com'"},
      {"proxy_protocol_from = ['::1', '10.0.0.0/33']", "but has '10.0.0.0/33'"},
      {"proxy_protocol_from = '10.0.0.0/'", "but has '10.0.0.0/'"},
      {"proxy_protocol_from = '::ffff:10.0.0.0/8'", "IP addresses or ranges"},
      {"[admin]\nbind = 'https://h:1'", "needs 'admin.certificate'"}};
  for (const auto& [text, remedy] : mistakes) {
    EXPECT_THAT(complaint("[listener]\n" + text), HasSubstr(remedy));
  }
}

TEST_F(Layers, NodeHostsAndProxiesOutlastKafkasListeners) {
  source_.sets = {"listeners=SSL://:1"};
  const HostConfig config = load(
      "[listener]\ncertificate = 'a.pem'\nnode_hosts = 'B{node}.Example.com'\n"
      "proxy_protocol_from = ['10.0.0.7/32', ' 10.1.0.0/16', 'FD00::/8']");
  EXPECT_EQ(listener_text(config.listeners.at(0), "node_hosts"), "b{node}.example.com");
  EXPECT_EQ(listener_text(config.listeners.at(0), "proxy_protocol_from"),
            "10.0.0.7,10.1.0.0/16,fd00::/8");
}

TEST(NodeHosts, OnlyTheAdvertisedNameOfANodeSelectsIt) {
  constexpr std::string_view pattern = "b1{node}0.x";
  for (const std::int32_t node : {0, 7, 1001, INT32_MAX}) {
    EXPECT_EQ(node_of_host(pattern, host_of_node(pattern, node)), node);
  }
  EXPECT_EQ(node_of_host(pattern, "B170.X."), 7);
  for (const char* other : {"", ".", "b10.x", "b1070.x", "b1-70.x", "b17a0.x", "c170.x", "b170.y",
                            "a.b170.x", "b121474836480.x"}) {
    EXPECT_EQ(node_of_host(pattern, other), std::nullopt) << other;
  }
}

TEST(IpRanges, ContainTheAddressesOfTheirFamilyAndPrefix) {
  const std::tuple<const char*, const char*, bool> cases[] = {
      {"10.0.0.7", "10.0.0.7", true},
      {"10.0.0.7", "10.0.0.6", false},
      {"10.16.0.9/12", "10.31.255.1", true},
      {"10.16.0.9/12", "10.32.0.0", false},
      {"10.16.0.9/12", "10.15.0.0", false},
      {"10.0.0.0/8", "::ffff:10.1.2.3", true},
      {"0.0.0.0/0", "192.0.2.1", true},
      {"0.0.0.0/0", "::1", false},
      {"fc00::/7", "fd12::1", true},
      {"fc00::/7", "fe00::", false},
      {"::/0", "::1", true},
      {"::/0", "192.0.2.1", false}};
  for (const auto& [range, address, is_inside] : cases) {
    EXPECT_EQ(base::IpRange::parse(range).value().contains(base::IpAddress::parse(address).value()),
              is_inside)
        << range << " " << address;
  }
  for (const char* range : {"10.0.0.0/", "10.0.0.0/33", "10.0.0.0/4294967296", "10.0.0.0/+8",
                            "::/129", "fe80::%1/64", "::ffff:10.0.0.0/95"}) {
    EXPECT_FALSE(base::IpRange::parse(range)) << range;
  }
}

constexpr const char* secured_properties =
    "listeners=IN://:1,SASL_SSL://:2\nlistener.security.protocol.map=IN:SSL,SASL_SSL:SASL_SSL\n"
    "ssl.keystore.type=PEM\nssl.keystore.location=all.pem\nssl.client.auth=required\n"
    "ssl.truststore.type=PEM\nssl.truststore.location=ca.pem\n";

TEST_F(Layers, AServerPropertiesKeepsItsPemStores) {
  name_ = "server.properties";
  source_.environment = {"MUSTER_LISTENER_NAME_IN_SSL_KEYSTORE_LOCATION=in.pem"};
  const HostConfig config = load(secured_properties);
  EXPECT_EQ(security_of(config.listeners.at(0), folder_.path()), "SSL,in.pem,,./ca.pem,required,");
  EXPECT_EQ(security_of(config.listeners.at(1), folder_.path()), "SASL_SSL,./all.pem,,,none,");
  EXPECT_TRUE(config.options.empty());
}

TEST_F(Layers, SecurityThatMusterCannotHonourIsRefusedWithoutItsValue) {
  name_ = "server.properties";
  for (const std::string name :
       {"ssl.key.password", "ssl.keystore.key", "ssl.cipher.suites", "ssl.enabled.protocols",
        "ssl.principal.mapping.rules", "principal.builder.class",
        "listener.name.sasl_ssl.sasl.enabled.mechanisms",
        "listener.name.sasl_ssl.plain.connections.max.reauth.ms",
        "listener.name.sasl_ssl.plain.sasl.jaas.config"}) {
    const std::string text = complaint(secured_properties + name + "=user_secret");
    EXPECT_THAT(text, HasSubstr(":8: '" + name + "' is not supported"));
    EXPECT_FALSE(text.contains("user_secret"));
  }
  EXPECT_THAT(complaint(secured_properties + std::string("ssl.keystore.type=JKS")),
              HasSubstr("must be a PEM file"));
}

TEST_F(Layers, AServerPropertiesDoesNotLoseItsSecurityOrItsDataInSilence) {
  name_ = "server.properties";
  EXPECT_THAT(complaint("listeners=OUT://:1\nlistener.security.protocol.map=OUT:SASL_SSL"),
              HasSubstr(":2: listener 'OUT' uses SASL_SSL, which needs"));
  EXPECT_FALSE(load("authorizer.class.name=x").options.at(0).may_be_unknown);
  folder_.write("meta.properties", "");
  EXPECT_THAT(complaint("log.dirs=" + folder_.path().string()),
              HasSubstr("holds the data of a Kafka broker"));
}

TEST_F(Layers, AFileMayBeSavedAsOnWindows) {
  EXPECT_EQ(load("\xEF\xBB\xBF[host]\r\ndata_dir = 'd\xC3\xA4'\r\n").data_dir, "d\xC3\xA4");
  EXPECT_THAT(complaint("[host]\r\ndata_dir = 'd\xE4'"),
              HasSubstr(".toml: cannot be read: line 2 is not UTF-8 text; save the file as UTF-8"));
  name_ = "SERVER.PROPERTIES";
  EXPECT_EQ(load("log.dirs=\"my data\"\r\n").data_dir, "my data");
}

TEST(Properties, AreReadAsJavaReadsThem) {
  EXPECT_THAT(parse_properties("! c\\\n a : 1\nb 2\r\rc\\ d==\\u00e4\\t\\\\\ne\nf=x\\\n  y\\"),
              ElementsAre(FieldsAre("a", "1", 2), FieldsAre("b", "2", 3),
                          FieldsAre("c d", "=\xC3\xA4\t\\", 5), FieldsAre("e", "", 6),
                          FieldsAre("f", "xy", 7)));
  EXPECT_EQ(parse_properties("a=\\ud83d\\ude00\\ud83d!").at(0).value, "\U0001F600\uFFFD!");
}

}  // namespace muster::host::layers_test
