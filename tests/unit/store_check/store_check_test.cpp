// The store checks: correct stores pass them, and each one fails for a store that breaks its rule.
#include "author/store_check/store_check.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "support/paths.hpp"
#include "support/scratch_folder.hpp"

namespace muster::host::store_check {
namespace {

using ::testing::ContainsRegex;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

Request shipped(const std::string& name) {
  Request request;
  request.library = testing::plugin_path(name);
  request.export_name = name;
  request.patience = std::chrono::seconds(60);
  return request;
}

Request faulty(const std::string& fault, std::vector<std::string> only = {}) {
  Request request = shipped("faulty");
  request.library = testing::bad_plugin_path("faulty_store");
  request.options = {{"faulty.fault", fault}};
  request.only = std::move(only);
  return request;
}

// The checks that did not pass, by name.
std::map<std::string, std::string> findings(const Request& request) {
  const auto results = check_store(request);
  if (!results) return {{"error", results.error()}};
  std::map<std::string, std::string> found;
  for (const Result& result : *results) {
    if (result.verdict == Verdict::passed) continue;
    found[result.name] = (result.verdict == Verdict::failed ? "failed: " : "n/a: ") + result.reason;
  }
  return found;
}

TEST(ShippedStore, RocksdbPassesEveryCheck) {
  EXPECT_THAT(findings(shipped("rocksdb")), IsEmpty());
}

TEST(ShippedStore, RocksdbSurvivesSigkillWithoutSyncing) {
  Request request = shipped("rocksdb");
  request.options = {{"store.sync", "os"}};
  request.seed = 2;
  request.only = {"kill-durability", "kill-atomicity"};
  EXPECT_THAT(findings(request), IsEmpty());
}

TEST(ShippedStore, MemoryPassesAndIsReportedToKeepNothing) {
  const std::string reason = "n/a: the store keeps nothing across a restart";
  EXPECT_THAT(findings(shipped("memory")),
              ElementsAre(Pair("kill-atomicity", reason), Pair("kill-durability", reason),
                          Pair("restart", reason)));
}

struct Fault {
  const char* name;
  const char* check;
  const char* reason;  // A regular expression.
};

constexpr Fault faults[] = {
    {"no-instance", "create", "create failed: the disk is missing"},
    {"epoch-zero", "open", "gained reported shard 0 with epoch 0"},
    {"gains-too-few", "open", "hung for 1000 ms during the wait for gained of shard 2"},
    {"hangs", "open", "hung for 1000 ms during the load of shard 0"},
    {"drops-commits", "commit", "load did not return key 'key'"},
    {"crashes", "commit", "crashed with SIGABRT during the commit of sequence 0 to shard 0"},
    {"exits", "commit", "exited with status 0 during the commit of sequence 0"},
    {"no-port", "owner", "owner wrote 'localhost' instead of HOST:PORT"},
    {"keeps-first", "latest-value", "value 'first' for key 'key' instead of 'a longer value'"},
    {"keeps-both", "latest-value", "load returned key 'key' twice"},
    {"ignores-tombstones", "tombstones", "after a tombstone.* key 'deleted' with value '1'"},
    {"empty-deletes", "empty-values", "load did not return key 'empty'"},
    {"empty-is-null", "empty-values", "key 'empty' with a null value"},
    {"text-keys", "binary-data", "load did not return key '.x00.x00'"},
    {"batch-sequence", "sequences", "sequence 4 for key 'key-a' instead of 2"},
    {"descends", "sequences", "sequence 1 after sequence 2"},
    {"shares-shards", "isolation", "in shard 0, load returned value 'value 11'"},
    {"shares-spaces", "isolation", "in shard 0, load returned value 'value 12'"},
    {"keeps-pointers", "copies", "load returned value '#####'"},
    {"reorders", "commit-order", "sequence 0 after sequence 3"},
    {"holds-commits", "load-barrier", "succeeded, but a load that started after it"},
    {"one-thread", "concurrency", "crashed with SIGABRT during the commit"},
    {"done-twice", "done-once", "done was called twice for the commit of sequence 0"},
    {"holds-commits", "done-once", "hung for 1000 ms during the wait for done of the commit"},
    {"done-under-lock", "reentrancy", "hung for 1000 ms during the wait .* or the commit"},
    {"holds-commits", "destroy", "destroy returned before done was called"},
    {"smaller-batches", "full-batch",
     "MUSTER_INVALID_ARGUMENT; its last .*: the batch is too large"},
    {"forgets-failure", "failed-commit", "a commit succeeded after an earlier one had failed"},
    {"loses-records", "restart", "after a clean restart.* did not return key"},
    {"loses-tombstones", "restart", "after a clean restart.* key 'batch-0-0'"},
    {"never-recovers", "restart", "after a restart, shard 0 was gained with epoch 1"},
    {"same-epoch", "epochs", "epoch 1, which is not above the earlier 1"},
    {"no-fencing", "fencing", "got MUSTER_OK instead of MUSTER_FENCED"},
    {"any-shard-count", "shard-count", "accepted a shard count of 3 .* created with 2"},
    {"buffers", "kill-durability", "has only the first 0 of [0-9]+ acknowledged batches"},
    {"tears", "kill-atomicity", "is not in the state after [0-9]+ whole batches"},
    {"drops-rarely", "model", "at step [0-9]+ with seed 1"},
};

class FaultyStore : public ::testing::TestWithParam<Fault> {};

INSTANTIATE_TEST_SUITE_P(Every, FaultyStore, ::testing::ValuesIn(faults), [](const auto& of) {
  std::string name = std::string(of.param.check) + "_" + of.param.name;
  std::ranges::replace(name, '-', '_');
  return name;
});

TEST_P(FaultyStore, FailsItsCheckWithTheReason) {
  const auto& [name, check, reason] = GetParam();
  Request request = faulty(name, {check});
  if (std::string_view(reason).starts_with("hung")) request.patience = std::chrono::seconds(1);
  EXPECT_THAT(findings(request),
              ElementsAre(Pair(check, ContainsRegex(std::string("^failed: .*") + reason))));
}

TEST(StoreCheck, EveryCheckPassesWithoutAFaultAndHasAFaultThatFailsIt) {
  const auto results = check_store(faulty("none"));
  ASSERT_TRUE(results) << results.error();
  std::set<std::string> checks;
  for (const Result& result : *results) {
    EXPECT_EQ(result.verdict, Verdict::passed) << result.name << ": " << result.reason;
    checks.insert(result.name);
  }
  std::set<std::string> failed;
  for (const Fault& fault : faults) failed.insert(fault.check);
  EXPECT_EQ(checks, failed);
}

TEST(StoreCheck, AStoreWithStateElsewhereThatGainsShardsLatePassesAgainAndAgain) {
  const testing::ScratchFolder elsewhere;
  Request request =
      faulty("gains-late", {"open", "commit", "restart", "fencing", "kill-durability"});
  request.options.emplace_back("faulty.folder", elsewhere.path().string());
  EXPECT_THAT(findings(request), IsEmpty());
  EXPECT_TRUE(std::filesystem::exists(elsewhere.path() / "log"));
  EXPECT_THAT(findings(request), IsEmpty());
}

TEST(StoreCheck, WhatTheContractLeavesOpenIsNotApplicable) {
  EXPECT_THAT(findings(faulty("larger-batches", {"failed-commit"})),
              ElementsAre(Pair("failed-commit", HasSubstr("n/a: the store accepts more than"))));
  EXPECT_THAT(findings(faulty("opens-once", {"fencing"})),
              ElementsAre(Pair("fencing", ContainsRegex("n/a: .* a second open returned"))));
}

TEST(StoreCheck, AFailedBasicCheckEndsTheRun) {
  const auto found = findings(faulty("crashes"));
  EXPECT_FALSE(found.contains("open"));
  EXPECT_THAT(found.at("commit"), HasSubstr("failed: "));
  EXPECT_EQ(found.at("model"), "n/a: not run, because the check 'commit' failed");
}

TEST(StoreCheck, TheSeedDeterminesTheModelRun) {
  Request request = faulty("drops-rarely", {"model"});
  const auto first = findings(request);
  EXPECT_EQ(findings(request), first);
  request.seed = 7;
  const std::string other = findings(request).at("model");
  EXPECT_THAT(other, HasSubstr("with seed 7"));
  EXPECT_NE(other.substr(0, other.find("with")), first.at("model").substr(0, other.find("with")));
}

TEST(StoreCheck, ARequestThatCannotRunIsAnErrorThatNamesTheCause) {
  Request request = shipped("rocksdb");
  request.options = {{"store.snyc", "os"}};
  EXPECT_THAT(findings(request)["error"], ContainsRegex("unknown option 'store.snyc'.*store.sync"));
  request.options = {{"store.sync", "never"}};
  EXPECT_THAT(findings(request)["error"], HasSubstr("invalid value 'never'"));
  request.export_name = "other";
  EXPECT_THAT(findings(request)["error"], HasSubstr("exports no store named 'other'"));
  EXPECT_THAT(findings(shipped("missing"))["error"], HasSubstr("cannot load the library"));
  EXPECT_THAT(findings(faulty("none", {"fences"}))["error"], HasSubstr("no store check named"));
}

}  // namespace
}  // namespace muster::host::store_check
