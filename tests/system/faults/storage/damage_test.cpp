// Every file and directory of the plugins, missing, halved or with one bit flipped.
#include <gmock/gmock.h>

#include <algorithm>
#include <map>
#include <regex>

#include "support/contents.hpp"
#include "support/paths.hpp"
#include "topics.hpp"
#include "workload.hpp"

namespace muster::sockets::storage {
namespace {

namespace fs = std::filesystem;
using ::muster::testing::contents;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

enum class Harm : std::uint8_t { missing, halved, flipped };

void inflict(Harm harm, const fs::path& path) {
  if (harm == Harm::missing) {
    fs::remove_all(path);
    return;
  }
  std::string bytes = contents(path);
  if (harm == Harm::halved) bytes.resize(bytes.size() / 2);
  if (harm == Harm::flipped) bytes[bytes.size() / 2] ^= 1;
  std::ofstream(path, std::ios::binary) << bytes;
}

class DamagedData : public ::testing::Test {
 protected:
  // Two runs, so that a killed host leaves both tables and write-ahead logs.
  void fill(bool killed) const {
    for (const std::string name : {"t", "u"}) {
      Served host(settings());
      Client client(host.port());
      find_loaded_coordinator(client, name);
      ASSERT_EQ(create(client, name), 0);
      ASSERT_EQ(commit(client, name, 42), 0);
      for (int i = 0; i < 3; ++i) ASSERT_EQ(append(client, "t"), 0);
      // The ledger may lag one commit behind.
      ASSERT_EQ(commit(client, "last", 1), 0);
      if (killed && name == "u") host.kill();
    }
    fs::remove(data_ / "muster.sock");
  }

  void expect_whole() const {
    const Served host(settings());
    Client client(host.port());
    find_loaded_coordinator(client, "t");
    EXPECT_EQ(committed(client, "t"), 42);
    EXPECT_EQ(committed(client, "u"), 42);
    EXPECT_THAT(stored_offsets(client, "t"), ElementsAre(0, 1, 2, 3, 4, 5));
    EXPECT_EQ(append(client, "u"), 0);
  }

  void expect_refusal_then_repair(const fs::path& damaged) const {
    const auto before = files();
    const Finished start = command("serve");
    EXPECT_EQ(start.code, 1);
    EXPECT_THAT(start.output, HasSubstr(damaged.string()));
    EXPECT_TRUE(files() == before) << "the refused start changed files";
    const Finished repair = command("data repair");
    ASSERT_EQ(repair.code, 0) << repair.output;
    EXPECT_THAT(repair.output, HasSubstr("gave up: "));
    if (const auto original = before.find(damaged); original != before.end()) {
      EXPECT_TRUE(std::ranges::any_of(files(), [&](const auto& file) {
        return file.first.string().contains("before-repair-1") && file.second == original->second;
      })) << "the original was not kept";
    }
    if (damaged.filename() == "CURRENT" || damaged.string().contains("MANIFEST"))
      return expect_whole();
    const Served host(settings());
    Client client(host.port());
    find_loaded_coordinator(client, "t");
    EXPECT_EQ(create(client, "new"), 0);
  }

  std::vector<std::string> settings() const {
    return {"host.data_dir=" + data_.string(), "offsets.topic.num.partitions=2"};
  }

  Finished command(const std::string& words) const {
    std::string line = "timeout 30 '" + muster::testing::program_path("muster") + "' " + words +
                       " --set listener.bind=127.0.0.1:0 --set admin.bind=127.0.0.1:0";
    for (const std::string& setting : settings()) line += " --set '" + setting + "'";
    return run(line);
  }

  // Everything inside the plugins' directories whose relative path matches.
  std::vector<fs::path> find(const std::string& pattern) const {
    const std::regex wanted(pattern);
    std::vector<fs::path> paths;
    for (const auto& entry : fs::recursive_directory_iterator(data_)) {
      if (std::regex_match(entry.path().lexically_relative(data_).string(), wanted))
        paths.push_back(entry.path());
    }
    return paths;
  }

  std::map<fs::path, std::string> files() const {
    std::map<fs::path, std::string> all;
    for (const fs::path& path : find(".*/.*")) {
      if (fs::is_regular_file(path)) all[path] = contents(path);
    }
    return all;
  }

  const ScratchFolder scratch_;
  const fs::path data_ = scratch_.path() / "data";
};

struct Area {
  const char* name;
  const char* pattern;
};

class DamageMatrix : public DamagedData,
                     public ::testing::WithParamInterface<std::tuple<Area, bool>> {};

TEST_P(DamageMatrix, EndsWholeOrInAnErrorThatNamesTheFile) {
  const auto [area, killed] = GetParam();
  ASSERT_NO_FATAL_FAILURE(fill(killed));
  const fs::path pristine = scratch_.path() / "pristine";
  fs::copy(data_, pristine, fs::copy_options::recursive);
  const std::vector<fs::path> paths = find(area.pattern);
  ASSERT_GE(paths.size(), 6U);
  for (const fs::path& path : paths) {
    for (const Harm harm : {Harm::missing, Harm::halved, Harm::flipped}) {
      SCOPED_TRACE(path.string() + ", harm " + std::to_string(static_cast<int>(harm)));
      fs::remove_all(data_);
      fs::copy(pristine, data_, fs::copy_options::recursive);
      if (harm != Harm::missing && (fs::is_directory(path) || fs::is_empty(path))) continue;
      inflict(harm, path);
      const auto before = files();
      const Finished verify = command("data verify");
      EXPECT_TRUE(files() == before) << "verify changed files";
      if (verify.code == 0) {
        expect_whole();
        continue;
      }
      EXPECT_THAT(verify.output, HasSubstr(path.string()));
      EXPECT_NE(path.extension(), ".index") << "an index can be rebuilt";
      expect_refusal_then_repair(path);
    }
  }
}

INSTANTIATE_TEST_SUITE_P(
    All, DamageMatrix,
    ::testing::Combine(::testing::Values(Area{"Store", "rocksdb/.*"},
                                         Area{"BrokerDatabase", "embedded/log/(?!segments).*"},
                                         Area{"Segments", "embedded/log/segments.*"}),
                       ::testing::Bool()),
    [](const auto& test) {
      return std::string(std::get<0>(test.param).name) +
             (std::get<1>(test.param) ? "Killed" : "Stopped");
    });

TEST_F(DamagedData, RepairGivesUpOnlyTheDamagedBatch) {
  fill(false);
  inflict(Harm::flipped, find(".*/segments/.*log").at(0));
  EXPECT_THAT(command("data repair").output, HasSubstr("gave up: offsets 3 to 3 of t-0"));
  const Served host(settings());
  Client client(host.port());
  EXPECT_EQ(append(client, "t"), 0);
  EXPECT_THAT(stored_offsets(client, "t"), ElementsAre(0, 1, 2, 4, 5, 6));
}

TEST_F(DamagedData, RepairNeverReusesLostOffsets) {
  fill(false);
  inflict(Harm::missing, data_ / "embedded/log/segments");
  EXPECT_THAT(command("data repair").output, HasSubstr("gave up: offsets 0 to 5 of t-0"));
  const Served host(settings());
  Client client(host.port());
  EXPECT_EQ(append(client, "t"), 0);
  EXPECT_THAT(stored_offsets(client, "t"), ElementsAre(6));
}

TEST_F(DamagedData, RepairRecoversRecordsWithoutTheDatabase) {
  fill(false);
  for (const fs::path& path : find("embedded/log/(?!segments).*")) fs::remove(path);
  expect_refusal_then_repair(data_ / "embedded/log");
  const std::string id = find(".*/segments/[^/]*").at(0).filename();
  const Served host(settings());
  Client client(host.port());
  EXPECT_THAT(stored_offsets(client, "recovered-" + id), ElementsAre(0, 1, 2, 3, 4, 5));
}

TEST_F(DamagedData, CommandsRefuseAMissingOrUsedDirectory) {
  EXPECT_THAT(command("data verify").output, HasSubstr("does not exist"));
  const Served host(settings());
  const Finished repair = command("data repair");
  EXPECT_EQ(repair.code, 1);
  EXPECT_THAT(repair.output, HasSubstr("is in use"));
}

}  // namespace
}  // namespace muster::sockets::storage
