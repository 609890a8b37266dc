// The placeholder member, the order of requests, and fencing.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <random>

#include "support/retriable_errors.hpp"
#include "upstream_fixture.hpp"

namespace muster::upstream_offsets::placeholder_test {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

const Errors accepted{Error::none};
const Errors unavailable{Error::coordinator_not_available};

class Placeholder : public ::testing::Test, public UpstreamFixture {
 protected:
  ModelCoordinator::Group& group() { return upstream.groups["g"]; }
};

// The record of member muster-1 in generation 1. Releases up to 0.3.0 end it before the name.
Buffer released_record_with(std::string_view name) {
  Buffer value{0, 0, 0, 8, 'm', 'u', 's', 't', 'e', 'r', '-', '1', 0, 0, 0, 1};
  if (!name.empty()) protocol::Writer{value}.write_string(name, false);
  return value;
}

TEST_F(Placeholder, JoinsSyncsAndIsStoredBeforeTheFirstRequestIsSent) {
  const auto id = commit(orders0, 5);
  EXPECT_EQ(awaited(), Apis{"join"});
  reply(first_awaited());
  EXPECT_EQ(awaited(), Apis{"sync"});
  // These bytes are stored by releases, so they must stay readable.
  const Buffer value = released_record_with("muster-test");
  EXPECT_EQ(shard.stored.at({0x30, 0x50, 0, 1, 'g'}).second, value);
  reply(first_awaited());
  EXPECT_EQ(awaited(), Apis{"commit"});
  settle();
  EXPECT_EQ(commit_errors(id), accepted);
  EXPECT_EQ(group().offsets[orders0], 5);
  EXPECT_EQ(group().protocol, "muster-test");
  EXPECT_EQ(metric("placeholders{state=ready}"), 1);
}

TEST_F(Placeholder, RecordOfANewerVersionStopsTheLoad) {
  close();
  store({0x30, 0x50, 0, 1, 'g'}, Buffer{0, 1, 0, 0, 0, 0, 0, 0});
  EXPECT_EQ(try_open(), MUSTER_CORRUPT);
}

TEST_F(Placeholder, IsNotNeededByAGroupWithoutMembers) {
  const auto id = commit(orders0, 5, "manual");
  EXPECT_EQ(awaited(), Apis{"commit"});
  settle();
  EXPECT_EQ(commit_errors(id), accepted);
  EXPECT_THAT(shard.stored, IsEmpty());
}

TEST_F(Placeholder, HeartbeatsEachMinuteAndSoonerAfterAFailure) {
  make_ready();
  pass(59'000);
  EXPECT_THAT(awaited(), IsEmpty());
  pass(1000);
  EXPECT_EQ(awaited(), Apis{"heartbeat"});
  time_out(first_awaited());
  pass(5000);
  EXPECT_EQ(awaited(), Apis{"heartbeat"});
}

TEST_F(Placeholder, JoinsAgainIfItWasRemovedWhileIdle) {
  make_ready();
  group().member.clear();
  run_for(60);
  EXPECT_EQ(group().member, "muster-2");
  EXPECT_EQ(metric("placeholder_fences_total{reason=refused}"), 1);
}

TEST_F(Placeholder, LeavesWhenTheGroupIsEmptyAndNoCommitIsPending) {
  make_ready();
  const auto id = commit(orders0, 2);
  owner.state = "Empty";
  pass(3000);
  EXPECT_EQ(awaited(), Apis{"commit"});
  run_for(2);
  EXPECT_EQ(commit_errors(id), accepted);
  EXPECT_EQ(group().member, "");
  EXPECT_THAT(shard.stored, IsEmpty());
  run_for(1);
  EXPECT_FALSE(timers.contains("tick"));
}

TEST_F(Placeholder, JoinsAndLeavesAgainAfterEveryRetriableError) {
  for (const Error error : testing::retriable_errors()) {
    SCOPED_TRACE(name(error));
    owner.state = "Stable";
    commit(orders0, 1);
    ASSERT_EQ(awaited(), Apis{"join"});
    fail(first_awaited(), error);
    EXPECT_EQ(metric("placeholders{state=blocked}"), 0);
    run_for(6);
    EXPECT_NE(group().member, "");
    owner.state = "Empty";
    pass(1000);
    ASSERT_EQ(awaited(), Apis{"leave"});
    fail(first_awaited(), error);
    run_for(6);
    EXPECT_EQ(group().member, "");
  }
  EXPECT_THAT(host.log_lines, IsEmpty());
}

TEST_F(Placeholder, FencesACommitThatEndsWithAnyRetriableErrorOfTheUpstream) {
  const std::set about_the_request{Error::unknown_topic_or_partition, Error::unknown_topic_id,
                                   Error::concurrent_transactions};
  make_ready();
  for (const Error error : testing::retriable_errors()) {
    SCOPED_TRACE(name(error));
    const std::string member = group().member;
    upstream.commit_error = error;
    const auto id = commit(orders0, 2);
    settle();
    EXPECT_EQ(commit_errors(id), about_the_request.contains(error) ? Errors{error} : unavailable);
    const bool was_unsent = error == Error::throttling_quota_exceeded;
    EXPECT_EQ(group().member == member, about_the_request.contains(error) || was_unsent);
  }
}

TEST_F(Placeholder, LateLeaveDoesNotRemoveItsSuccessor) {
  make_ready();
  owner.state = "Empty";
  pass(1000);
  const auto leave = first_awaited();
  time_out(leave);
  owner.state = "Stable";
  const auto id = commit(orders0, 2);
  run_for(1);
  reply(leave);
  EXPECT_EQ(commit_errors(id), accepted);
  EXPECT_EQ(group().member, "muster-2");
}

TEST_F(Placeholder, IsRemovedAfterACrashDuringItsFirstJoin) {
  commit(orders0, 1);
  execute(first_awaited());
  owner.state = "Empty";
  restart();
  run_for(3);
  EXPECT_EQ(group().member, "");
  EXPECT_THAT(shard.stored, IsEmpty());
}

TEST_F(Placeholder, OfAnIdleGroupJoinsAgainAfterALoad) {
  make_ready();
  restart();
  run_for(1);
  EXPECT_EQ(group().member, "muster-2");
}

TEST_F(Placeholder, RightAfterALoadJoinsForACommitButNotForAHeartbeat) {
  make_ready();
  restart();
  pass(999);
  EXPECT_EQ(may_join(), Error::none);
  EXPECT_THAT(awaited(), IsEmpty());
  commit(orders0, 2);
  EXPECT_EQ(awaited(), Apis{"join"});
}

TEST_F(Placeholder, GroupsWithWaitingRequestsGoFirstAfterALoad) {
  shard.owners.erase("g");
  for (int i = 100; i < 200; ++i) {
    own(std::to_string(i), owner);
    commit(orders0, i, std::to_string(i));
  }
  EXPECT_EQ(awaited(), Apis(8, "join"));
  settle();
  EXPECT_EQ(metric("placeholders{state=ready}"), 100);
  restart();
  for (int tick = 0; tick < 4; ++tick) {
    EXPECT_THAT(awaited(), IsEmpty()) << "other shards may still be loading";
    pass(1000);
  }
  const auto id = fetch(orders0, "199");
  for (int i = 0; i < 3; ++i) reply(std::prev(flights.end()));
  EXPECT_THAT(fetched(id), Pair(199, Error::none));
  for (int tick = 0; tick < 50; ++tick) {
    const auto before = metric("placeholders{state=ready}");
    settle();
    EXPECT_LE(metric("placeholders{state=ready}") - before, 8) << "the other joins are spread out";
    pass(1000);
  }
  EXPECT_EQ(metric("placeholders{state=ready}"), 100);
  EXPECT_EQ(metric("placeholders{state=waiting}"), 0);
}

TEST_F(Placeholder, NewMembersWaitUntilTheDirectMembersHaveLeft) {
  group().has_direct_members = true;
  group().offsets[orders0] = 3;
  const auto early = fetch(orders0);
  const auto refused = commit(orders0, 9);
  run_for(20);
  EXPECT_THAT(fetched(early), Pair(-1, Error::coordinator_load_in_progress));
  EXPECT_EQ(commit_errors(refused), unavailable);
  EXPECT_EQ(metric("placeholders{state=blocked}"), 1);
  ASSERT_EQ(host.log_lines.size(), 1U);
  EXPECT_THAT(host.log_lines[0].second, HasSubstr("INCONSISTENT_GROUP_PROTOCOL; stop the group's"));
  group().has_direct_members = false;
  group().offsets[orders0] = 4;
  const auto late = fetch(orders0);
  run_for(1);
  EXPECT_THAT(fetched(late), Pair(4, Error::none));
  EXPECT_EQ(metric("placeholders{state=blocked}"), 0);
}

TEST_F(Placeholder, ThatWasNeverAcceptedIsForgottenWithTheLastMember) {
  group().has_direct_members = true;
  fetch(orders0);
  settle();
  owner.state = "Empty";
  run_for(6);
  EXPECT_THAT(shard.stored, IsEmpty());
}

TEST_F(Placeholder, NameIsGeneratedOnceAndKept) {
  const auto folder = std::filesystem::path{::testing::TempDir()} /
                      ("muster-name-" + std::to_string(std::random_device{}()));
  std::filesystem::create_directories(folder);
  host.data_folder = folder.string();
  options.set("upstream.offsets.name", "");
  std::set<std::string> names;
  for (int start = 0; start < 2; ++start) {
    close();
    open();
    make_ready();
    names.insert(group().protocol);
  }
  EXPECT_THAT(names, ::testing::ElementsAre(::testing::MatchesRegex("muster-.{22}")));
  close();
  std::ofstream{folder / "name"} << "two words\n";
  EXPECT_THAT([&] { open(); }, ::testing::ThrowsMessage<std::logic_error>(HasSubstr("must hold")));
  std::filesystem::resize_file(folder / "name", 0);
  EXPECT_THAT([&] { open(); }, ::testing::ThrowsMessage<std::logic_error>(
                                   HasSubstr((folder / "name").string() + " is empty; delete it")));
  std::filesystem::remove_all(folder);
}

TEST_F(Placeholder, IsNamedAfterTheDeploymentUnlessItHasANameOfItsOwn) {
  options.set("cluster.name", "prod");
  for (const auto& [own_name, protocol] : {std::pair{"", "muster-prod"}, {"own", "muster-own"}}) {
    options.set("upstream.offsets.name", own_name);
    upstream.groups.clear();
    close();
    open();
    make_ready();
    EXPECT_EQ(group().protocol, protocol);
  }
}

TEST_F(Placeholder, ReplacesItsOwnMemberOfAnEarlierName) {
  make_ready();
  group().protocol = "muster-earlier";
  restart();
  const auto id = commit(orders0, 2);
  settle();
  EXPECT_EQ(commit_errors(id), accepted);
  EXPECT_EQ(group().protocol, "muster-test");
  EXPECT_THAT(host.log_lines, IsEmpty());
}

TEST_F(Placeholder, ReplacesAMemberOfItsEarlierNameWhoseIdWasNotStored) {
  make_ready();
  close();
  store({0x30, 0x50, 0, 1, 'g'}, released_record_with("muster-earlier"));
  group().member = "joined-just-before-the-stop";
  group().protocol = "muster-earlier";
  ASSERT_EQ(try_open(), MUSTER_OK);
  const auto id = commit(orders0, 2);
  settle();
  EXPECT_EQ(commit_errors(id), accepted);
  EXPECT_EQ(group().protocol, "muster-test");
  EXPECT_THAT(host.log_lines, IsEmpty());
}

TEST_F(Placeholder, WhoseRecordHasNoNameStillReplacesItsOwnMember) {
  make_ready();
  close();
  store({0x30, 0x50, 0, 1, 'g'}, released_record_with(""));
  group().protocol = "muster-earlier";
  ASSERT_EQ(try_open(), MUSTER_OK);
  const auto id = commit(orders0, 2);
  settle();
  EXPECT_EQ(commit_errors(id), accepted);
}

TEST_F(Placeholder, OfAnIdleGroupReplacesItsEarlierMemberDespiteACrashAtAnyStep) {
  for (int steps = 0; steps < 3; ++steps) {
    make_ready();
    group().protocol = "muster-earlier";
    restart();
    pass(1000);
    for (int step = 0; step < steps; ++step) reply(first_awaited());
    execute(first_awaited());
    restart();
    run_for(1);
    EXPECT_EQ(group().protocol, "muster-test") << steps;
    EXPECT_EQ(metric("placeholders{state=ready}"), 1) << steps;
  }
}

TEST_F(Placeholder, DoesNotRemoveTheMemberOfAnotherDeployment) {
  make_ready();
  close();
  store({0x30, 0x50, 0, 1, 'g'}, released_record_with("muster-earlier"));
  ASSERT_EQ(try_open(), MUSTER_OK);
  group().member = "theirs";
  group().protocol = "muster-other";
  restart();
  const auto id = commit(orders0, 2);
  run_for(10);
  EXPECT_EQ(commit_errors(id), unavailable);
  EXPECT_EQ(group().member, "theirs");
  EXPECT_EQ(metric("placeholders{state=blocked}"), 1);
}

// Calls start when their decision's records are durable, which those of a deposed owner never are.
TEST_F(Placeholder, EveryJoinAndDeletionWaitsForAWrite) {
  group().has_direct_members = true;
  fetch(orders0);
  settle();
  const std::vector<testing::Outcome> ticks = advance(5000);
  const auto retry = std::ranges::find_if(ticks, [](const auto& t) { return !t.calls.empty(); });
  ASSERT_NE(retry, ticks.end());
  EXPECT_EQ(retry->records().size(), 1U);

  protocol::OffsetDeleteRequest offsets{.group_id = "manual", .topics = {{"orders", {{0}}}}};
  for (RequestSpec spec :
       {spec_of(protocol::DeleteGroupsRequest{.groups_names = {"gone"}}, 2), spec_of(offsets, 0)}) {
    spec.id = 100 + static_cast<std::uint64_t>(spec.api_key);
    const testing::Outcome deletion = decide(spec);
    EXPECT_EQ(deletion.calls.size(), 1U);
    EXPECT_EQ(deletion.records().size(), 1U);
  }
}

using OffsetOrder = Placeholder;

TEST_F(OffsetOrder, RequestWaitsOnlyForEarlierCommitsOfItsPartitions) {
  make_ready();
  transact(orders0, 2);
  commit(orders0, 3);
  const auto same = fetch(orders0);
  fetch(orders1);
  const auto all = send(spec_of(fetch_request("g", {}), 9));
  commit(payments0, 4);
  EXPECT_EQ(awaited(), (Apis{"transact", "fetch", "commit"}));
  settle();
  EXPECT_THAT(fetched(same), Pair(3, Error::none));
  EXPECT_THAT(fetched(all), Pair(3, Error::none));
}

TEST_F(OffsetOrder, CommitDelayedPastItsTimeoutIsFencedBeforeTheNextFetch) {
  make_ready();
  const auto late = transact(orders0, 2);
  const auto flight = first_awaited();
  const auto id = fetch(orders0);
  time_out(flight);
  EXPECT_EQ(commit_errors(late), unavailable);
  EXPECT_EQ(awaited(), Apis{"join"});
  settle();
  EXPECT_THAT(fetched(id), Pair(1, Error::none));
  reply(flight);
  EXPECT_EQ(group().offsets[orders0], 1);
  EXPECT_EQ(metric("placeholder_fences_total{reason=unknown_outcome}"), 1);
}

TEST_F(OffsetOrder, CommitDelayedPastAReloadIsFencedBeforeTheNextFetch) {
  make_ready();
  transact(orders0, 2);
  const auto flight = first_awaited();
  restart();
  const auto id = fetch(orders0);
  settle();
  reply(flight);
  EXPECT_THAT(fetched(id), Pair(1, Error::none));
  EXPECT_EQ(group().offsets[orders0], 1);
}

TEST_F(OffsetOrder, LateJoinOfAnEarlierLoadCostsOneRetry) {
  commit(orders0, 1);
  const auto old_join = first_awaited();
  restart();
  make_ready();
  reply(old_join);
  const auto refused = commit(orders0, 2);
  settle();
  EXPECT_EQ(commit_errors(refused), unavailable);
  make_ready();
}

TEST_F(OffsetOrder, FailureUnderAnEarlierMemberIdCausesNoFurtherJoin) {
  make_ready();
  commit(orders0, 2);
  commit(orders1, 2);
  time_out(first_awaited());
  for (int i = 0; i < 2; ++i) reply(std::prev(flights.end()));
  time_out(first_awaited());
  EXPECT_THAT(awaited(), IsEmpty());
  EXPECT_EQ(metric("placeholder_joins_total"), 2);
}

TEST_F(OffsetOrder, RequestThatExpiresInTheQueueIsNeverSent) {
  make_ready();
  const auto sent = commit(orders0, 2);
  const auto queued = commit(orders0, 3);
  pass(15'000);
  EXPECT_EQ(commit_errors(queued), unavailable);
  EXPECT_FALSE(responses.contains(sent));
  settle();
  EXPECT_EQ(commit_errors(sent), accepted);
  EXPECT_EQ(group().offsets[orders0], 2);
  EXPECT_EQ(metric("offset_requests_unsent_total{reason=expired}"), 1);
}

TEST_F(OffsetOrder, FullQueueRefusesOnlyItsOwnGroup) {
  for (int i = 0; i < 2000; ++i) fetch(orders0);
  EXPECT_EQ(commit_errors(commit(orders0, 1)), unavailable);
  EXPECT_FALSE(responses.contains(commit(orders0, 1, "other")));
  EXPECT_EQ(metric("offset_requests_unsent_total{reason=queue_full}"), 1);
  for (int i = 0; i < 3; ++i) reply(first_awaited());
  EXPECT_EQ(awaited(), Apis(64, "fetch"));
}

TEST_F(OffsetOrder, QueuedBytesAreBounded) {
  const std::string metadata_text(30'000, 'x');
  const std::vector<Partition> partitions(40, orders0);
  auto request = commit_request("g", partitions, 1);
  for (auto& topic : request.topics) topic.partitions[0].committed_metadata = metadata_text;
  for (int i = 0; i < 10; ++i) send(spec_of(request, 9));
  EXPECT_EQ(metric("offset_requests"), 7);
}

// Members commit increasing offsets, and fetch as a partition's new owner would, while calls are
// delayed, lost or take effect after their timeout, and while the shard reloads.
class RandomHistory : public UpstreamFixture {
 public:
  explicit RandomHistory(unsigned seed) : random_(seed) {
    upstream.on_commit = [this](const Partition& partition, std::int64_t offset, bool as_member) {
      const auto& subscription = upstream.groups["g"].subscription;
      EXPECT_TRUE(!subscription || subscription->contains("orders")) << "its offsets may expire";
      EXPECT_TRUE(as_member);
      EXPECT_GT(offset, landed_[partition]) << "a commit landed twice or out of order";
      EXPECT_GT(offset, sealed_[partition]) << "a commit landed after a later fetch";
      landed_[partition] = offset;
    };
  }

  void step() {
    const Partition partition{"orders", below(3)};
    const int choice = below(100);
    const auto flight = std::next(flights.begin(), below(std::max<std::size_t>(flights.size(), 1)));
    if (choice < 16) {
      if (owner.state == "Empty") return;
      ++clock_;
      const auto id = choice < 8 ? commit(partition, clock_) : transact(partition, clock_);
      open_[id] = {partition, clock_, false};
    } else if (choice < 24) {
      open_[fetch(partition)] = {partition, ++clock_, true};
    } else if (choice < 32) {
      pass(below(10) == 0 ? 20'000 : 600);
    } else if (choice < 34) {
      owner.state = below(3) == 0 ? "Empty" : "Stable";
      owner.subscribed = {"orders"};
      if (below(2) == 0) owner.subscribed.insert("payments");
      may_join();
    } else if (choice < 35) {
      restart();
      open_.clear();
    } else if (flight != flights.end()) {
      disturb(flight);
    }
    check_responses();
  }

  void finish() {
    owner.state = "Empty";
    while (!flights.empty()) reply(flights.begin());
    run_for(30);
    check_responses();
    EXPECT_THAT(open_, IsEmpty());
    EXPECT_THAT(shard.stored, IsEmpty());
    EXPECT_EQ(metric("offset_requests"), 0);
  }

  int acknowledged_count = 0;
  int fetch_count = 0;

 private:
  struct Open {
    Partition partition;
    std::int64_t time;
    bool is_fetch;
  };

  int below(std::size_t limit) { return static_cast<int>(random_() % limit); }

  void disturb(Flights::iterator flight) {
    const int fate = below(20);
    if (!flight->is_awaited) {
      if (fate < 4) reply(flight);
      if (fate == 4) flights.erase(flight);
    } else if (fate < 2) {
      time_out(flight);
    } else if (fate < 5) {
      execute(flight);
    } else {
      reply(flight);
    }
  }

  void check_responses() {
    std::erase_if(open_, [&](const auto& entry) {
      const auto& [id, request] = entry;
      if (!responses.contains(id)) return false;
      if (request.is_fetch) {
        check_fetch(request, fetched(id));
      } else if (commit_errors(id) == accepted) {
        ++acknowledged_count;
        acknowledged_[request.partition].insert(request.time);
        EXPECT_GE(landed_[request.partition], request.time) << "an acknowledged commit is lost";
      } else {
        EXPECT_EQ(commit_errors(id), unavailable);
      }
      return true;
    });
  }

  void check_fetch(const Open& request, std::pair<std::int64_t, Error> result) {
    if (result.second == Error::coordinator_load_in_progress) return;
    ++fetch_count;
    EXPECT_EQ(result.second, Error::none);
    const auto& acknowledged = acknowledged_[request.partition];
    const auto after = acknowledged.lower_bound(request.time);
    EXPECT_GE(result.first, after == acknowledged.begin() ? -1 : *std::prev(after));
    const std::int64_t landed = landed_[request.partition];
    EXPECT_TRUE(landed == 0 || landed > request.time || landed == result.first)
        << "a fetch missed an earlier commit";
    sealed_[request.partition] = std::max(sealed_[request.partition], request.time);
  }

  std::mt19937 random_;
  std::int64_t clock_ = 0;  // counts requests; a commit's offset is its time
  std::map<std::uint64_t, Open> open_;
  std::map<Partition, std::int64_t> landed_;
  std::map<Partition, std::int64_t> sealed_;  // the time of the latest fetch that succeeded
  std::map<Partition, std::set<std::int64_t>> acknowledged_;
};

TEST(OffsetHistories, NoAcknowledgedCommitIsLostAndNoneLandsAfterALaterFetch) {
  int acknowledged = 0;
  int fetches = 0;
  for (unsigned seed = 0; seed < 60 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    RandomHistory history{seed};
    for (int step = 0; step < 1000; ++step) history.step();
    history.finish();
    acknowledged += history.acknowledged_count;
    fetches += history.fetch_count;
  }
  EXPECT_GT(acknowledged, 1000);
  EXPECT_GT(fetches, 500);
}

}  // namespace muster::upstream_offsets::placeholder_test
