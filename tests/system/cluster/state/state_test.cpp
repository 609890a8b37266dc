// The state file, and export and import with a local store.
#include <gmock/gmock.h>

#include <random>
#include <sstream>
#include <thread>

#include "commands/command.hpp"
#include "served.hpp"
#include "service/state/state_file.hpp"
#include "support/contents.hpp"
#include "support/paths.hpp"
#include "system/released/state.hpp"

namespace muster::host::state::state_test {

namespace fs = std::filesystem;
using commands::Ran;
using sockets::Served;
using ::testing::HasSubstr;
using Shards = std::vector<std::vector<Record>>;

constexpr std::size_t mebibyte = std::size_t{1} << 20;

std::string encode(const Shards& shards) {
  std::ostringstream out;
  FileWriter writer(out, {0, static_cast<std::uint32_t>(shards.size()), {"groups"}});
  for (const auto& records : shards) {
    for (const Record& record : records) EXPECT_TRUE(writer.add(record.key, record.value));
    writer.end_shard();
  }
  return out.str();
}

Result<Shards> decode(const std::string& bytes) {
  std::istringstream in(bytes);
  auto reader = FileReader::open(in);
  if (!reader) return std::unexpected(reader.error());
  Shards shards(reader->header().shards * reader->header().spaces.size());
  for (auto& records : shards) {
    for (Record record;; records.push_back(record)) {
      const Result<bool> more = reader->next(record);
      if (!more) return std::unexpected(more.error());
      if (!*more) break;
    }
  }
  if (const Result<> end = reader->finish(); !end) return std::unexpected(end.error());
  return shards;
}

// Two shards of records of a third-party type, whose keys are in no order.
Shards random_shards(unsigned seed, int records, std::size_t value_bytes) {
  std::mt19937 random(seed);
  Shards shards(2);
  for (int i = 0; i < records; ++i) {
    const std::string key = std::string("\x40\0\0\0", 4) + std::to_string(random());
    shards[random() % 2].push_back(
        {key + "-" + std::to_string(i),
         std::string(i % 5 == 0 ? 0 : value_bytes, static_cast<char>(random()))});
  }
  return shards;
}

TEST(StateFile, EveryChangedByteAndEveryTruncationIsDetected) {
  const Shards shards = random_shards(1, 6, 3);
  const std::string intact = encode(shards);
  ASSERT_EQ(decode(intact), shards);
  for (std::size_t at = 0; at < intact.size(); ++at) {
    EXPECT_FALSE(decode(intact.substr(0, at))) << at;
    for (int bit = 0; bit < 8; ++bit) {
      std::string damaged = intact;
      damaged[at] = static_cast<char>(damaged[at] ^ (1 << bit));
      EXPECT_FALSE(decode(damaged)) << at;
    }
  }
  EXPECT_THAT(decode(intact + '\n').error(), HasSubstr("data after the last shard"));
  EXPECT_THAT(decode(std::string(intact).replace(9, 1, "\3")).error(), HasSubstr("version 3"));
}

TEST(StateFile, MissingAndSwappedRecordsAreDetected) {
  const std::string intact = encode({{{"k1", "a"}, {"k2", "b"}, {"k3", "c"}}});
  constexpr std::size_t size = 15;
  const std::size_t second = intact.find("k2") - 8;
  EXPECT_FALSE(decode(std::string(intact).erase(second, size)));
  EXPECT_FALSE(
      decode(std::string(intact).erase(second, size).insert(second + size, intact, second, size)));
}

class State : public ::testing::Test {
 protected:
  [[nodiscard]] std::string path(const std::string& name) const { return folder.path() / name; }

  // `muster state VERB FILE --data-dir DATA`, with two shards unless `more` says otherwise.
  [[nodiscard]] Ran run(const std::string& verb, const std::string& file, const std::string& data,
                        const std::vector<std::string>& more = {}) const {
    std::vector<std::string> words{"state", verb, path(file), "--data-dir", path(data), "--set"};
    words.push_back(shard_count);
    words.insert(words.end(), more.begin(), more.end());
    return commands::muster(words);
  }

  void import(const Shards& shards, const std::string& data,
              const std::vector<std::string>& more = {}) const {
    folder.write("in", encode(shards));
    const Ran ran = run("import", "in", data, more);
    ASSERT_EQ(ran.code, 0) << ran.err;
  }

  // The shards of groups. Those of transactions follow them, and must be empty.
  [[nodiscard]] Shards exported(const std::string& data) const {
    const Ran ran = run("export", "out", data);
    EXPECT_EQ(ran.code, 0) << ran.err;
    Shards shards = decode(testing::contents(path("out"))).value();
    EXPECT_EQ(Shards(shards.begin() + 2, shards.end()), Shards(2));
    shards.resize(2);
    return shards;
  }

  [[nodiscard]] int shell(const std::string& command) const {
    const std::string line = "cd " + path("") + " && { " + command + "; } 2>err";
    return std::system(line.c_str());  // NOLINT(concurrency-mt-unsafe): one thread.
  }

  // A command whose files cannot grow beyond 15 MiB. SIGXFSZ ends it when one would.
  [[nodiscard]] std::string limited(const std::string& arguments) const {
    return "prlimit --core=0 --fsize=" + std::to_string(15 * mebibyte) + " '" +
           testing::program_path("muster") + "' state " + arguments + " --set " + shard_count;
  }

  void unpack(const std::string& release) {
    shard_count = "offsets.topic.num.partitions=50";
    const std::string archive =
        testing::source_path("tests/system/released/" + release + "/data.tar.xz");
    ASSERT_EQ(shell("cmake -E tar xf '" + archive + "'"), 0);
  }

  // Gives the topics of a release's data directory a new store with the file's state.
  void expect_restored(const std::string& file, const std::string& data) const {
    fs::remove_all(path(data + "/rocksdb"));
    const Ran ran = run("import", file, data);
    ASSERT_EQ(ran.code, 0) << ran.err;
    EXPECT_EQ(ran.err, "");
    sockets::released::expect_state(Served({"host.data_dir=" + path(data)}).port());
  }

  testing::ScratchFolder folder;
  std::string shard_count = "offsets.topic.num.partitions=2";
};

// Its last record is the first write that a `limited` command cannot make.
Shards beyond_the_limit() {
  Shards shards = random_shards(8, 20, 10);
  shards[1].push_back({"\x40last", std::string(15 * mebibyte, 'x')});
  return shards;
}

void expect_refusal(const Ran& ran, const std::string& why) {
  EXPECT_EQ(ran.code, 1);
  EXPECT_THAT(ran.err, HasSubstr(why));
}

class ReleasedState : public State, public ::testing::WithParamInterface<std::string> {};

TEST_P(ReleasedState, MovesToANewStoreAfterACrash) {
  unpack(GetParam());
  const Ran ran = run("export", "file", "KILL");
  ASSERT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(fs::status(path("file")).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  expect_restored("file", "KILL");
}

INSTANTIATE_TEST_SUITE_P(, ReleasedState,
                         ::testing::Values("7fe69bc", "a4d2570", "7be8ed3e", "19a6d954", "6584f446",
                                           "37e0082f"));

TEST_F(State, AFileOfVersion1IsImported) {
  for (const std::string release : {"a4d2570", "7be8ed3e", "19a6d954", "6584f446", "37e0082f"}) {
    fs::remove_all(path("TERM"));
    unpack(release);
    expect_restored(testing::source_path("tests/system/released/" + release + "/TERM.state"),
                    "TERM");
  }
}

TEST_F(State, RecordsKeepTheirOrderInShardsLargerThanABatch) {
  const Shards shards = random_shards(2, 500, 100'000);
  import(shards, "data");
  EXPECT_TRUE(exported("data") == shards);
}

TEST_F(State, OnlyReplaceOverwritesAStoreAndItLeavesNothingOfTheOldState) {
  const Shards before = random_shards(3, 50, 10);
  import(before, "data");
  Shards after = random_shards(4, 20, 10);
  after[0].push_back({before[0].front().key, "changed"});
  folder.write("new", encode(after));
  expect_refusal(run("import", "new", "data"), "it has 50 records; add --replace");
  EXPECT_EQ(exported("data"), before);
  const Ran ran = run("import", "new", "data", {"--replace"});
  EXPECT_THAT(ran.out, HasSubstr("imported 21 records in 2 shards"));
  EXPECT_THAT(ran.err, HasSubstr("no plugin of this configuration reads the 21 records of type"));
  EXPECT_EQ(exported("data"), after);
}

TEST_F(State, AFileThatDoesNotFitChangesNothing) {
  const Shards before = random_shards(5, 10, 10);
  import(before, "data");
  const std::string intact = encode(random_shards(6, 10, 10));
  const std::pair<std::string, std::string> files[] = {
      {intact.substr(0, intact.size() - 1), "is incomplete"},
      {"[host]\ndata_dir = 'data'\n", "was not written by `muster state export`"},
      {encode(Shards(3)), "has 3 shards, but the configuration has 2"},
      {encode({{}, {{"key", std::string(16 * mebibyte, 'x')}}}), "takes at most 16777216"}};
  for (const auto& [bytes, why] : files) {
    folder.write("bad", bytes);
    expect_refusal(run("import", "bad", "data", {"--replace"}), why);
  }
  expect_refusal(run("import", "absent", "data", {"--replace"}), "No such file");
  EXPECT_EQ(exported("data"), before);
}

TEST_F(State, AStoreThatForgetsFailsTheImport) {
  folder.write("in", encode(random_shards(7, 10, 10)));
  const std::string config = folder.write("memory.toml", "[[plugin]]\nname = 'forgets'\npath = '" +
                                                             testing::plugin_path("memory") +
                                                             "'\n[bind]\nstore = 'forgets'\n");
  expect_refusal(run("import", "in", "data", {config}), "does not have the imported records");
}

TEST_F(State, ALocalStoreMustExistAndMustNotBeInUse) {
  expect_refusal(run("export", "out", "typo"), "has no state in");
  EXPECT_TRUE(fs::is_empty(folder.path()));
  const Served host({"host.data_dir=" + path("data"), shard_count});
  folder.write("in", encode(Shards(2)));
  expect_refusal(run("export", "out", "data"), "is in use by the host with pid");
  expect_refusal(run("import", "in", "data"), "is in use by the host with pid");
}

TEST_F(State, AnExportReplacesOnlyAnEarlierExportAndOnlyWithACompleteOne) {
  import(beyond_the_limit(), "data");
  ASSERT_EQ(run("export", "out", "data").code, 0);
  folder.write("muster.toml", "# mine\n");
  expect_refusal(run("export", "muster.toml", "data"), "is not an earlier export");
  const std::string earlier = encode(Shards(2));
  folder.write("out", earlier);
  EXPECT_NE(shell("trap '' XFSZ; " + limited("export out --data-dir data")), 0);
  EXPECT_THAT(testing::contents(path("err")), HasSubstr("cannot write out: File too large"));
  EXPECT_EQ(testing::contents(path("out")), earlier);
  EXPECT_NE(shell("ls out.*"), 0);
}

TEST_F(State, AnInterruptedImportIsRefusedUntilItIsRepeated) {
  const Shards shards = beyond_the_limit();
  folder.write("in", encode(shards));
  EXPECT_NE(shell(limited("import in --data-dir data")), 0);
  const std::string unfinished = "an import into this store has not finished";
  expect_refusal(run("export", "out", "data"), unfinished);
  expect_refusal(run("import", "in", "data"), unfinished);
  {
    const Served host({"host.data_dir=" + path("data"), shard_count});
    const auto deadline = std::chrono::steady_clock::now() + sockets::patience;
    for (const std::string shard : {"groups/0 closed: ", "groups/1 closed: "}) {
      while (!host.log().contains(shard + unfinished)) {
        ASSERT_LT(std::chrono::steady_clock::now(), deadline) << shard;
        std::this_thread::sleep_for(std::chrono::milliseconds(5));
      }
    }
    EXPECT_THAT(host.get("/readyz"), HasSubstr("2 of 2 shards"));
  }
  import(shards, "data", {"--replace"});
  EXPECT_TRUE(exported("data") == shards);
}

}  // namespace muster::host::state::state_test
